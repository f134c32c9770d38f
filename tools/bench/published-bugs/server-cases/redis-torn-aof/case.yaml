link: https://github.com/redis/redis/issues/5177
summary: After a power failure, Redis does not start if the unsynced end of its AOF has come back as zeros.
target: tools/bench/published-bugs/server-targets/redis/target.yaml
affected: { registry: conda-forge, packages: [redis-server], version: 8.6.2 }
fixed: { set: { config: aof-load-corrupt-tail-max-size 1048576 } }
signature:
  types: [node-exit]
  matches: Bad file format reading the append only file
