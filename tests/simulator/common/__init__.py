"""Shared code of both simulators: HTTP, etcd's JSON gateway, logging."""
