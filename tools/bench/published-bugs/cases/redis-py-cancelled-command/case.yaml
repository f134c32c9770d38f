link: https://github.com/redis/redis-py/issues/2624
summary: After a command is cancelled, the next command on its connection gets its reply.
heldOut: true
package: redis-py
affected: 4.4.2
fixed: 4.5.5
registry: conda-forge
dependencies: { async-timeout: 4.0.3 }
signature:
  types: [read-too-low, read-too-high, impossible-read]
