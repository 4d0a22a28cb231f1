---
namespace: horaedb
name: cluster
version: 0.7.0
readme: README.md
authors:
  - the horaedb.cluster authors
description: Takes bare Linux hosts to a running, verified HoraeDB cluster, and operates it without losing a shard.
license:
  - Apache-2.0
tags: [database, timeseries, horaedb, cluster, infrastructure]
repository: https://example.com/horaedb-cluster
homepage: https://horaedb.apache.org
build_ignore:
  - .*
  - Makefile
  - antsibull-nox.toml
  - bench
  - build
  - collections
  - extensions
  - generators
  - lab
  - molecule
  - noxfile.py
  - tests
  - playbooks/collections
  - pyproject.toml
  - requirements-test.txt
  - inventories/lab
  - inventories/mine
  - artifacts
  - "*.tar"
  - "*.tar.gz"
