---
# The containers of `make demo`. The lab generates hosts.yml next to this folder.
horaemeta_binary: "{{ lookup('ansible.builtin.env', 'HORAE_META_BIN', default=inventory_dir ~ '/../../build/horaemeta-server') }}"
horaedb_binary: "{{ lookup('ansible.builtin.env', 'HORAE_DB_BIN', default=inventory_dir ~ '/../../build/horaedb-server') }}"
horaemeta_default_cluster_node_count: 3
horaedb_cluster_firewall: true
