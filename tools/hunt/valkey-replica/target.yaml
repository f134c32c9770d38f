# Install valkey-server 9.1.0 (conda-forge) in the PATH.
# Promise (https://valkey.io/commands/waitaof): when WAITAOF 1 1 returns [1, 1], the connection's writes are fsynced
# to the AOF of the primary (n1) and of the replica (n2). So both must show them, also after a power failure.
# There is no failover, for which Valkey promises nothing. --set replicas=0 is the unsafe control.
# A read of the replica cannot wait for a sync, so the loss of an unacknowledged add that it has shown is a false alarm.
settings: { replicas: '1', fsync: always }
count: 2
starts:
  follow: { first: '', default: 'replicaof {n1.host} 6379' }
run: valkey-server valkey.conf --bind {host}
ports: [6379]
files:
  valkey.conf: |
    protected-mode no
    appendonly yes
    appendfsync {settings.fsync}
    auto-aof-rewrite-min-size 4kb
    repl-diskless-sync-delay 0
    repl-timeout 8
    repl-ping-replica-period 2
    {follow}
maintenance:
  rewrite: valkey-cli -e -h {host} bgrewriteaof
  save: valkey-cli -e -h {host} bgsave
clients:
  set:
    redis:
      add:
        - SADD s:{key} {value}
        - &wait { command: 'WAITAOF 1 {settings.replicas} 3000', expect: [{ body: [1, 1] }, { body: [1, '{settings.replicas|integer}'] }] }
      read: # on the primary, wait until what was read is on the replica too
        - { command: 'SMEMBERS s:{key}', pattern: '(\d+)' }
        - { command: INCR barrier, ok: READONLY }
        - *wait
    repeats: false # a second SADD writes nothing, so WAITAOF would not wait for the first
