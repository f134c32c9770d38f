link: https://github.com/redis/redis/pull/10737
summary: The rename of the AOF's manifest is not synced, so a power failure can lose the writes after it.
target: tools/bench/published-bugs/server-targets/redis/target.yaml
affected: { registry: conda-forge, packages: [redis-server], version: 7.0.0 }
fixed: { registry: conda-forge, packages: [redis-server], version: 7.0.4 }
signature:
  types: [lost, nonlinearizable]
