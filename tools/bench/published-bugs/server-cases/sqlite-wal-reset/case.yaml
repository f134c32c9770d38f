link: https://www.sqlite.org/wal.html#walresetbug
summary: A checkpoint that races with a reset of the WAL makes later checkpoints skip committed writes.
# The checkpoint must run on a connection that has read before, so the service has a pool of connections.
target: tools/bench/published-bugs/server-targets/sqlite/target.yaml
affected: { registry: conda-forge, packages: [sqlite], version: 3.51.2 }
fixed: { registry: conda-forge, packages: [sqlite], version: 3.53.0 }
signature:
  types: [lost, nonlinearizable]
