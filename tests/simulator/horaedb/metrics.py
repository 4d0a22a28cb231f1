"""Some of the real metric names, for tests of a scrape."""

EXPOSITION = """\
# HELP META_DATA_CACHE_HIT The counter for meta data cache
# TYPE META_DATA_CACHE_HIT counter
META_DATA_CACHE_HIT 0
# HELP compaction_pending_request_gauge Pending request queue length of compaction
# TYPE compaction_pending_request_gauge gauge
compaction_pending_request_gauge 0
"""
