# Tests that Valkey with "appendfsync always" keeps every acknowledged write, also across AOF rewrites.
# Install valkey-server 9.1.0 from conda-forge in the PATH.
run: >-
  valkey-server --bind {host} --port {port} --protected-mode no --appendonly yes --appendfsync always
  --auto-aof-rewrite-min-size 4kb
ports: [6379]
clients:
  set:
    redis: { add: 'SADD numbers {value}', read: SMEMBERS numbers }
  counter:
    redis: { add: 'INCRBY counter:{key} {value}', read: 'GET counter:{key}' }
