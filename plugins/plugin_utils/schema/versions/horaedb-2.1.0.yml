---
# All keys of HoraeDB 2.1.0's TOML file, from its sources. docs/configuration.md is generated from this file;
# plugins/plugin_utils/schema/keys.py explains the fields. A later version has its own file, which may extend this one.
daemon: horaedb
title: HoraeDB
version: 2.1.0
# HoraeDB refuses an unknown key of the root table, and ignores unknown keys of other tables.
unknown_root: fatal
features:
  wal-rocksdb:
    variable: horaedb_wal_rocksdb_built
    without: The 2.1.0 release build has no RocksDB WAL and panics at start.
rules: [etcd_tls, disk_cache, lock_times, meta_lease]

wrong:
  server.deploy_mode:
    text: It is in upstream's examples and has no effect.
    use: cluster_deployment.mode
  analytic.compaction_config:
    text: It is in upstream's examples and has no effect.
    use: analytic.compaction
  analytic.compaction_mode:
    text: 2.1.0 has no such key. Set the option compaction_strategy of a table.
  analytic.write_group_*:
    text: It is in upstream's examples and has no effect, because write groups were removed.
    use: runtime.write_thread_num
  runtime.background_thread_num:
    text: It is in upstream's examples and has no effect.
    use: runtime.compact_thread_num
  cluster_deployment.route_rules:
    text: It is in upstream's examples and has no effect.
    use: cluster_deployment.rules
  analytic.wal.kafka.client.boost_broker:
    text: It is misspelt in upstream's examples. HoraeDB panics without boost_brokers.
    use: analytic.wal.kafka.client.boost_brokers
  cluster_delpoyment:
    text: It is misspelt in upstream's OceanBase example.
    use: cluster_deployment

wrong_environment:
  CERESDB_*:
    text: Since 2.0 the names begin with HORAEDB_.

environment:
  HORAEDB_DEFAULT_CATALOG: {type: text, default: horaedb, change: never, doc: Name of the default catalog. ceresdb after an upgrade from 1.x.}
  HORAEDB_MAX_INPUT_SSTABLE_SIZE: {type: size, default: 1200MB, doc: Size limit for compaction. Larger SSTs are left alone.}
  HORAEDB_COMPACT_PICK_BY_SEQ: {type: bool, default: "true", doc: Pick files for compaction by their sequence number.}
  MALLOC_CONF: {type: text, doc: Options of jemalloc.}

keys:
  node:
    doc: Identity of the node.
    keys:
      addr:
        {type: address, default: 127.0.0.1, env: HORAEDB_SERVER_ADDR, change: never,
         doc: Address or name without a port. HoraeMeta connects to it; with grpc_port it is the node's name.}
      zone: {type: text, default: "", doc: Zone that the node reports.}
      idc: {type: text, default: "", doc: Data centre that the node reports.}
      binary_version: {type: text, default: "", doc: Version that the node reports.}

  server:
    doc: Ports and requests.
    keys:
      bind_addr: {type: ipv4, default: 127.0.0.1, doc: "Address that all ports listen on, an IPv4 literal."}
      http_port: {type: port, default: 5440, doc: "SQL over HTTP, metrics, debug pages."}
      grpc_port: {type: port, default: 8831, change: never, doc: "Clients and other nodes over gRPC; part of the node's name."}
      mysql_port: {type: port, default: 3307, doc: MySQL protocol.}
      postgresql_port: {type: port, default: 5433, doc: PostgreSQL protocol.}
      timeout: {type: duration, doc: "Timeout of a request. Not set: no timeout."}
      http_max_body_size: {type: size, default: 64MiB, doc: Maximum size of an HTTP request's body.}
      grpc_server_cq_count: {type: uint, default: 20, unused: true, doc: Completion queues.}
      resp_compress_min_length: {type: size, default: 4MiB, doc: Compress responses from this size.}
      auto_create_table: {type: bool, default: true, doc: Create a missing table on the first write.}
      auth:
        doc: Basic authentication.
        since: 2.1.0
        complete: true
        keys:
          enable: {type: bool, default: false, doc: Turn it on. horaedb_users sets it.}
          auth_type: {type: choice, choices: [file], default: file, doc: Storage of the users.}
          source: {type: text, default: "", doc: "File with one user,password per line."}
      forward:
        doc: Connections over which requests are forwarded to other nodes.
        keys:
          keep_alive_interval: {type: duration, default: 10m, doc: Interval between keep-alives.}
          keep_alive_timeout: {type: duration, default: 3s, doc: Timeout of a keep-alive.}
          keep_alive_while_idle: {type: bool, default: true, doc: Keep idle connections alive.}
          connect_timeout: {type: duration, default: 3s, doc: Timeout of a connection attempt.}
          forward_timeout: {type: duration, doc: "Timeout of a forwarded request. Not set: no timeout."}
      default_schema_config:
        doc: Defaults for new tables.
        keys:
          default_engine_type: {type: choice, choices: [Analytic, Memory], default: Analytic, doc: Engine.}
          default_timestamp_column_name: {type: text, default: timestamp, doc: Name of the time column.}
      route_cache:
        doc: Cache of the tables' locations.
        complete: true
        keys:
          enable: {type: bool, default: false, doc: Turn it on.}
          ttl: {type: duration, default: 5s, doc: Time to live of an entry.}
          tti: {type: duration, default: 5s, doc: Time to idle of an entry.}
          capacity: {type: uint, default: 10000, doc: Number of entries.}
      hotspot:
        doc: Statistics of the most used tables.
        keys:
          query_cap: {type: uint, default: 10000, doc: Number of recorded queries.}
          write_cap: {type: uint, default: 10000, doc: Number of recorded writes.}
          enable_auto_dump: {type: bool, default: true, doc: Write them to the log.}
          auto_dump_interval: {type: duration, default: 1m, doc: Interval.}
          auto_dump_num_items: {type: uint, default: 10, doc: Number of tables of each kind.}
      remote_client:
        doc: Client for the storage engines of other nodes.
        keys: &remote_client
          connect_timeout: {type: duration, default: 3s, doc: Timeout of a connection attempt.}
          channel_pool_max_size_per_partition: {type: uint, default: 16, doc: Connections in a partition of the pool.}
          channel_pool_partition_num: {type: uint, default: 16, doc: Partitions of the pool.}
          channel_keep_alive_while_idle: {type: bool, default: true, doc: Keep idle connections alive.}
          channel_keep_alive_timeout: {type: duration, default: 3s, doc: Timeout of a keep-alive.}
          channel_keep_alive_interval: {type: duration, default: 600s, doc: Interval between keep-alives.}
          route_cache_max_size_per_partition: {type: uint, default: 16, doc: Entries in a partition of the route cache.}
          route_cache_partition_num: {type: uint, default: 16, doc: Partitions of the route cache.}
          compression:
            doc: Compression of requests.
            complete: true
            keys:
              compress_min_length: {type: uint, unit: bytes, default: 81920, doc: Compress from this size.}
              method: {type: choice, choices: [Zstd, None], default: Zstd, doc: Method.}
          max_retry: {type: uint, default: 5, doc: Retries after a failure.}
          retry_interval: {type: duration, default: 5s, doc: Interval between retries.}
      query_dedup:
        doc: Run identical concurrent queries once.
        keys:
          enable: {type: bool, default: false, doc: Turn it on.}
          notify_timeout: {type: duration, default: 1s, doc: Timeout for the notification of a waiting query.}
          notify_queue_cap: {type: uint, default: 1000, doc: Length of the queue of waiting queries.}
      sub_table_access_perm:
        doc: Access to the sub-tables of a partitioned table.
        keys:
          enable_http: {type: bool, default: true, doc: Allow it over HTTP.}
          enable_others: {type: bool, default: true, doc: Allow it over the other protocols.}

  runtime:
    doc: Numbers of threads.
    keys:
      read_thread_num: {type: uint, min: 1, default: 8, doc: Reads.}
      read_thread_stack_size: {type: size, default: 16MiB, doc: Stack size of a read thread.}
      low_read_thread_num: {type: uint, min: 1, default: 1, doc: Reads of expensive queries.}
      write_thread_num: {type: uint, min: 1, default: 8, doc: Writes.}
      meta_thread_num: {type: uint, min: 1, default: 2, doc: Communication with HoraeMeta.}
      compact_thread_num: {type: uint, min: 1, default: 4, doc: Compaction.}
      default_thread_num: {type: uint, min: 1, default: 8, doc: All other tasks.}
      io_thread_num: {type: uint, min: 1, default: 4, doc: Input and output.}

  logger:
    doc: Log on standard output.
    keys:
      level:
        {type: choice, any_case: true, choices: [trace, debug, info, warn, error, critical, trce, debg, erro, crit], default: info,
         doc: Minimum level. HoraeDB panics at start with any other value.}
      enable_async: {type: bool, default: true, doc: Write the log in a separate thread.}
      async_channel_len: {type: uint, default: 102400, doc: Length of the queue of that thread.}
      slow_query_path: {type: text, doc: File for slow queries.}
      failed_query_path: {type: text, unused: true, doc: File for failed queries.}

  tracing:
    doc: Traces.
    keys:
      prefix: {type: text, default: tracing, doc: Prefix of the file names.}
      dir: {type: text, default: /tmp/horaedb, doc: Directory of the files.}
      level: {type: trace_filter, default: info, doc: Minimum level.}
      console:
        doc: Console of the async runtime.
        complete: true
        keys:
          port: {type: port, doc: Port.}

  query_engine:
    doc: Queries.
    keys:
      read_parallelism: {type: uint, min: 1, default: 8, doc: Parallel reads of a query.}
      expensive_query_threshold: {type: duration, default: 24h, doc: Queries over a longer time range are expensive.}

  limiter:
    doc: Requests to refuse.
    keys:
      write_block_list: {type: texts, default: [], doc: Tables that clients can't write.}
      read_block_list: {type: texts, default: [], doc: Tables that clients can't read.}
      rules:
        doc: Further restrictions.
        default: []
        array:
          # 2.1.0 can't read QueryRange from a file, and no content.
          type: {type: choice, choices: [QueryWithoutPredicate, AnyQuery, AnyInsert], required: true, doc: Kind of statement to refuse.}

  analytic:
    required: true
    doc: The storage engine.
    keys:
      replay_batch_size: {type: uint, min: 1, default: 500, doc: Records in a batch of the WAL replay.}
      max_replay_tables_per_batch: {type: uint, min: 1, default: 64, doc: Tables in a batch of the WAL replay.}
      try_compat_old_layered_memtable_opts: {type: bool, default: false, doc: Apply the layered memtable's options to tables of older versions.}
      sst_meta_cache_cap: {type: uint, default: 1000, doc: Number of cached SST headers.}
      sst_data_cache_cap: {type: uint, default: 1000, unused: true, doc: Number of cached SST blocks.}
      max_rows_in_write_queue: {type: uint, default: 0, doc: "Maximum number of rows that wait to be written. 0: no limit."}
      space_write_buffer_size: {type: uint, unit: bytes, default: 0, doc: "Flush a space when it uses this much memory. 0: off."}
      db_write_buffer_size: {type: uint, unit: bytes, default: 0, doc: "Flush the node when it uses this much memory. 0: off."}
      preflush_write_buffer_size_ratio: {type: float, min: 0, max: 1, default: 0.75, doc: Fill level of a buffer at which its flush begins.}
      enable_primary_key_sampling: {type: bool, default: false, doc: Sample the order of the primary key's columns.}
      scan_batch_size: {type: uint, doc: Rows in a batch of a scan.}
      scan_max_record_batches_in_flight: {type: uint, default: 1024, doc: Maximum number of batches in flight in a scan.}
      sst_background_read_parallelism: {type: uint, default: 8, doc: Parallel reads of an SST.}
      num_streams_to_prefetch: {type: uint, default: 2, doc: Number of prefetched streams.}
      write_sst_max_buffer_size: {type: size, default: 10MiB, doc: Buffer size for writing an SST.}
      max_retry_flush_limit: {type: uint, default: 0, doc: Retries after a failed flush.}
      min_flush_interval: {type: duration, default: 1m, doc: Minimum interval between two flushes of a table.}
      max_bytes_per_write_batch: {type: size, doc: Maximum size of a write batch.}
      mem_usage_sampling_interval: {type: duration, default: 0s, doc: "Interval at which memory use is measured. 0s: off."}
      recover_mode: {type: choice, choices: [ShardBased, TableBased], default: ShardBased, doc: Method of the WAL replay.}
      wal_encode:
        doc: Encoding of rows in the WAL.
        complete: true
        keys:
          num_bytes_compress_threshold: {type: size, default: 1KiB, doc: Compress from this size.}
          format: {type: choice, choices: [RowWise, Columnar], default: RowWise, doc: Layout.}
      compaction:
        doc: Compaction of SSTs.
        keys:
          schedule_channel_len: {type: uint, default: 16, doc: Length of the queue.}
          schedule_interval: {type: duration, default: 30s, doc: Interval at which tables are checked.}
          max_ongoing_tasks: {type: uint, default: 8, doc: Maximum number of concurrent compactions.}
          max_unflushed_duration: {type: duration, default: 5h, doc: Maximum time until rows are flushed.}
          memory_limit: {type: size, default: 4GiB, doc: Memory limit of all compactions together.}
          max_pending_compaction_tasks: {type: uint, default: 1024, doc: Maximum number of waiting compactions.}
      manifest:
        doc: Log of the files of each table.
        keys:
          snapshot_every_n_updates: {type: uint, min: 1, default: 100, doc: Number of updates between two snapshots.}
          scan_timeout: {type: duration, default: 5s, doc: Timeout of a read.}
          scan_batch_size: {type: uint, min: 1, default: 100, doc: Records in a batch.}
          store_timeout: {type: duration, default: 5s, doc: Timeout of a write.}
      table_opts:
        doc: Default options of new tables.
        change: creation
        keys:
          segment_duration: {type: duration, doc: "Time range of a segment. Not set: sampled."}
          update_mode: {type: choice, choices: [Overwrite, Append], default: Overwrite, doc: Overwrite replaces a row with the same key.}
          # 2.1.0 reads Specific, too, and panics when it prints its configuration. The strategies below are the same.
          storage_format_hint: {type: choice, choices: [Auto], default: Auto, doc: Layout of an SST. HoraeDB panics at start with any other value.}
          enable_ttl: {type: bool, default: true, doc: Delete old rows.}
          ttl: {type: duration, default: 7d, doc: Age at which rows are deleted.}
          arena_block_size: {type: u32, unit: bytes, default: 2097152, doc: Block size of a memtable.}
          write_buffer_size: {type: u32, unit: bytes, default: 33554432, doc: Flush a memtable of this size.}
          compaction_strategy:
            {type: choice, choices: [Default], default: Default,
             doc: Compaction. HoraeDB panics at start with any other value; set the option compaction_strategy of a table instead.}
          num_rows_per_row_group: {type: uint, min: 1, default: 8192, doc: Rows in a group of an SST.}
          compression: {type: choice, choices: [Zstd, Lz4, Snappy, Uncompressed], default: Zstd, doc: Compression of an SST.}
          memtable_type: {type: choice, choices: [SkipList, Column], default: SkipList, doc: Kind of the memtable.}
          layered_memtable_opts:
            doc: Layered memtables.
            keys:
              enable: {type: bool, default: false, doc: Turn them on.}
              mutable_segment_switch_threshold: {type: size, default: 3MiB, doc: Size at which the mutable layer is closed.}
      storage:
        doc: Caches and storage of SSTs.
        keys:
          mem_cache_capacity: {type: size, default: 512MiB, doc: Cache in memory.}
          mem_cache_partition_bits: {type: uint, max: 63, default: 6, doc: Number of partitions as a power of two.}
          disk_cache_dir: {type: text, default: /tmp/horaedb, doc: Directory of the cache on disk.}
          disk_cache_capacity:
            {type: size, default: 0,
             doc: "Size of the cache on disk, a multiple of disk_cache_page_size x 2^disk_cache_partition_bits. 0: off."}
          disk_cache_page_size: {type: size, default: 2MiB, change: creation, doc: Page size. It can't change while the directory has files.}
          disk_cache_partition_bits: {type: uint, max: 63, default: 4, doc: Number of partitions as a power of two.}
          object_store:
            doc: "Storage of SSTs. All nodes of a cluster use the same bucket and prefix, and no other cluster uses them."
            change: never
            variant: type
            common: &store_common
              max_retries: {type: uint, default: 3, doc: Retries after a failure.}
              timeout:
                doc: Timeouts.
                complete: true
                keys:
                  timeout: {type: duration, default: 10s, doc: Timeout of a request.}
                  io_timeout: {type: duration, default: 10s, doc: Timeout of a read or write within a request.}
            variants:
              Local:
                doc: A directory.
                keys:
                  data_dir: {type: text, required: true, doc: Directory.}
              Aliyun:
                doc: Aliyun OSS. 2.1.0 seems to add the bucket twice.
                keys: &remote_store
                  key_id: {type: text, required: true, secret: true, doc: Access key.}
                  key_secret: {type: text, required: true, secret: true, doc: Secret key.}
                  endpoint: {type: text, required: true, filled: true, doc: Address of the service.}
                  bucket: {type: text, required: true, filled: true, doc: Bucket.}
                  prefix: {type: text, required: true, doc: Prefix of the object names.}
                  http:
                    doc: Connections.
                    complete: true
                    keys:
                      pool_max_idle_per_host: {type: uint, default: 1024, doc: Maximum number of idle connections per host.}
                      timeout: {type: duration, default: 60s, doc: Timeout of a request.}
                      keep_alive_timeout: {type: duration, default: 60s, doc: Timeout of a keep-alive.}
                      keep_alive_interval: {type: duration, default: 2s, doc: Interval between keep-alives.}
              S3:
                doc: "S3 and compatible stores, with path-style addresses. The default scheme is https. Empty keys come from AWS's environment variables."
                keys:
                  <<: *remote_store
                  region: {type: text, required: true, filled: true, doc: Region.}
      wal:
        doc: "Write-ahead log. The file always has this table, because the release build lacks the default type."
        required: true
        change: never
        variant: type
        common:
          disable_data: {type: bool, default: false, doc: Don't log rows.}
        variants:
          Local:
            doc: A directory.
            keys:
              data_dir: {type: text, default: /tmp/horaedb, doc: Directory.}
              segment_size: {type: size, default: 64MiB, doc: Size of a file.}
              cache_size: {type: uint, default: 3, doc: Number of open files.}
          RocksDB:
            doc: "RocksDB in a directory, for builds with RocksDB."
            until: 2.0.0
            feature: wal-rocksdb
            keys:
              data_dir: {type: text, default: /tmp/horaedb, doc: Directory.}
              data_namespace: &rocksdb
                doc: Options for the rows (data_namespace) and the manifest (meta_namespace).
                keys:
                  max_subcompactions: {type: uint, default: 1, doc: Threads of one compaction.}
                  max_background_jobs: {type: uint, default: 2, doc: Maximum number of concurrent compactions and flushes.}
                  enable_statistics: {type: bool, default: false, doc: Collect statistics.}
                  write_buffer_size: {type: size, default: 64MiB, doc: Size of a memtable.}
                  max_write_buffer_number: {type: uint, default: 2, doc: Maximum number of memtables.}
                  level_zero_file_num_compaction_trigger: {type: uint, default: 4, doc: Number of files at which a compaction begins.}
                  level_zero_slowdown_writes_trigger: {type: uint, default: 20, doc: Number of files at which writes are slowed down.}
                  level_zero_stop_writes_trigger: {type: uint, default: 36, doc: Number of files at which writes stop.}
                  fifo_compaction_max_table_files_size: {type: size, default: 0, doc: "Total size at which the oldest files are deleted. 0: off."}
              meta_namespace: *rocksdb
          Kafka:
            doc: "Kafka topics. Their names don't contain the cluster's name, so each HoraeDB cluster needs its own brokers."
            keys:
              kafka:
                doc: Client.
                required: true
                keys:
                  client:
                    doc: Connections.
                    required: true
                    keys:
                      boost_brokers:
                        {type: texts, required: true, filled: true,
                         doc: Bootstrap brokers as host:port. HoraeDB panics without them.}
                      max_message_size: {type: uint, unit: bytes, doc: Maximum size of a message.}
                      socks5_proxy: {type: text, unused: true, doc: Proxy.}
                  topic_management:
                    doc: Creation and deletion of topics.
                    keys:
                      create_replication_factor:
                        {type: uint, min: 1, default: 1, change: creation,
                         doc: "Replicas of a topic. With 1, rows are lost with a broker."}
                      create_max_wait_ms: {type: uint, unit: ms, default: 5000, doc: Timeout of a creation.}
                      delete_max_wait_ms: {type: uint, unit: ms, default: 5000, doc: Timeout of a deletion.}
                  consumer:
                    doc: Reads.
                    keys:
                      max_wait_ms: {type: uint, unit: ms, doc: Maximum time that the broker waits for data.}
                      min_batch_size: {type: uint, unit: bytes, doc: Minimum size of a read batch.}
                      max_batch_size: {type: uint, unit: bytes, doc: Maximum size of a read batch.}
                  retry_interval_factor: {type: float, min: 0, default: 2.0, doc: Factor by which the interval between retries grows.}
                  init_retry_interval: {type: duration, default: 1s, doc: First interval between retries.}
                  max_retry_interval: {type: duration, default: 10s, doc: Maximum interval between retries.}
                  max_retry: {type: uint, default: 10, doc: Retries after a failure.}
              data_namespace: &kafka_namespace
                doc: Options for the rows (data_namespace) and the manifest (meta_namespace).
                keys:
                  clean_period: {type: duration, default: 1h, doc: Interval at which obsolete records are deleted.}
              meta_namespace: *kafka_namespace
          Obkv:
            doc: OceanBase tables.
            keys:
              obkv:
                doc: Client.
                required: true
                keys:
                  full_user_name: {type: text, required: true, filled: true, doc: "User, as name@tenant#cluster."}
                  param_url: {type: text, required: true, filled: true, doc: Address of the configuration service.}
                  password: {type: text, required: true, secret: true, doc: Password of the user.}
                  check_batch_result_num: {type: bool, default: true, doc: Check the number of results of a batch.}
                  enable_purge_recyclebin: {type: bool, default: false, doc: Empty the recycle bin.}
                  max_create_table_retries: {type: uint, default: 2, doc: Retries of a table's creation.}
                  create_table_retry_interval: {type: duration, default: 5s, doc: Interval between retries.}
                  client:
                    doc: Driver.
                    required: true
                    open: The driver has about 30 more options, which are not known here.
                    keys:
                      sys_user_name: {type: text, required: true, filled: true, doc: System user.}
                      sys_password: {type: text, required: true, secret: true, doc: Password of the system user.}
                      log_level_flag: {type: choice, choices: [none, error, warn, info, trace, debug], default: none, doc: Minimum level of the log.}
              data_namespace:
                doc: Options for the rows.
                keys: &obkv_namespace
                  shard_num: {type: uint, min: 1, default: 512, change: creation, doc: Number of tables. It can't change later.}
                  meta_shard_num: {type: uint, min: 1, default: 128, change: creation, doc: Number of metadata tables. It can't change later.}
                  init_scan_timeout: {type: duration, default: 10s, doc: Timeout of the initial scan.}
                  init_scan_batch_size: {type: uint, min: 1, default: 100, doc: Records in a batch of the scan.}
                  bucket_create_parallelism: {type: uint, min: 1, default: 32, doc: Number of tables that are created in parallel.}
                  ttl: {type: duration, default: 1d, doc: Time to live of a record.}
              meta_namespace:
                doc: Options for the manifest.
                keys:
                  shard_num: {type: uint, min: 1, default: 512, change: creation, doc: Number of tables. It can't change later.}
                  meta_shard_num: {type: uint, min: 1, default: 128, change: creation, doc: Number of metadata tables. It can't change later.}
                  init_scan_timeout: {type: duration, default: 10s, doc: Timeout of the initial scan.}
                  init_scan_batch_size: {type: uint, min: 1, default: 100, doc: Records in a batch of the scan.}
                  bucket_create_parallelism: {type: uint, min: 1, default: 32, doc: Number of tables that are created in parallel.}
                  clean_scan_timeout: {type: duration, default: 10s, doc: Timeout of a scan for obsolete records.}
                  clean_scan_batch_size: {type: uint, min: 1, default: 100, doc: Records in a batch of the scan.}
      metrics:
        doc: Metrics of the engine.
        keys:
          enable_table_level_metrics: {type: bool, default: false, doc: Metrics for each table.}
      remote_engine_client:
        doc: The same as server.remote_client.
        unused: true
        keys: *remote_client

  cluster_deployment:
    doc: Discovery of the other nodes. This collection supports WithMeta only.
    variant: mode
    variants:
      NoMeta:
        doc: "Static routes. With several nodes, for tests only."
        keys:
          topology:
            doc: The nodes.
            keys:
              schema_shards:
                doc: One entry for each schema.
                default: []
                array:
                  schema: {type: text, required: true, doc: Schema.}
                  default_engine_type: {type: choice, choices: [Analytic, Memory], doc: Engine of a table without the option ENGINE.}
                  default_timestamp_column_name: {type: text, doc: Name of the time column.}
                  shard_views:
                    doc: Locations of the schema's shards.
                    array:
                      shard_id: {type: u32, required: true, doc: Number of the shard.}
                      endpoint:
                        doc: The node.
                        required: true
                        complete: true
                        keys:
                          addr: {type: text, doc: Address.}
                          port: {type: port, doc: gRPC port.}
          rules:
            doc: Assignment of tables to shards.
            keys:
              prefix_rules:
                doc: Assignment by the prefix of a table's name.
                default: []
                array:
                  schema: {type: text, required: true, doc: Schema.}
                  prefix: {type: text, required: true, doc: Prefix.}
                  shard: {type: u32, required: true, doc: Number of the shard.}
              hash_rules:
                doc: Assignment by the hash of a table's name.
                default: []
                array:
                  schema: {type: text, required: true, doc: Schema.}
                  shards: {type: u32s, required: true, doc: Numbers of the shards.}
      WithMeta:
        doc: Discovery through HoraeMeta.
        keys:
          cmd_channel_buffer_size: {type: uint, default: 0, unused: true, doc: Length of a queue.}
          meta_client:
            doc: Connection to HoraeMeta.
            required: true
            keys:
              cluster_name:
                {type: text, required: true, filled: true, default: "", env: CLUSTER_NAME, change: never,
                 doc: Cluster to join. HoraeDB panics if it is empty or HoraeMeta doesn't have it.}
              meta_addr:
                {type: meta_url, required: true, default: "127.0.0.1:8080", env: HORAEMETA_SERVER_ADDR,
                 doc: "One http://host:port, without TLS. The default doesn't work."}
              lease:
                {type: duration, default: 10s,
                 doc: The node sends a heartbeat after two thirds of it. HoraeMeta expires a node after 10 s in any case.}
              timeout: {type: duration, default: 5s, doc: Timeout of a request.}
              cq_count: {type: uint, default: 8, unused: true, doc: Completion queues.}
          etcd_client:
            doc: "Connection to etcd, which has the shard locks."
            keys:
              server_addrs: {type: texts, filled: true, default: ["127.0.0.1:2379"], env: ETCD_ADDRS, doc: Addresses of etcd as host:port.}
              root_path:
                {type: root_path, default: /horaedb, change: never,
                 doc: Same value as HoraeMeta's storage-root-path. Otherwise failover doesn't work.}
              connect_timeout: {type: duration, default: 5s, doc: Timeout of a connection attempt.}
              shard_lock_lease_ttl_sec: {type: uint, unit: s, min: 15, default: 30, doc: Time to live of a shard lock.}
              shard_lock_lease_check_interval: {type: duration, default: 200ms, doc: "Interval at which a lock is checked, less than its time to live."}
              enable_shard_lock_fast_reacquire:
                {type: bool, default: false,
                 doc: "Reacquire the node's own locks at once after a restart, before they expire."}
              tls:
                doc: >-
                  Mutual TLS. HoraeMeta's etcd has no TLS, so it needs your own proxy. All three files are required, and the addresses must not begin
                  with http://.
                keys:
                  enable: {type: bool, default: false, doc: Turn it on.}
                  domain: {type: text, doc: Domain name in etcd's certificate.}
                  ca_cert_path: {type: text, default: "", doc: Certificate of the authority.}
                  client_key_path: {type: text, default: "", doc: This node's key.}
                  client_cert_path: {type: text, default: "", doc: This node's certificate.}
