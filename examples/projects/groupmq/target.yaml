# Tests that GroupMQ runs every accepted job at least once, even if a worker crashes or is disconnected.
# Install Redis. Then run "npm install" in this directory.
settings:
  package: { default: groupmq, choices: [groupmq, groupmq-next], doc: GroupMQ 1.1.0 or 1.1.1-next.2. }
roles:
  redis: { use: redis }
  api:
    run: node {dir}/api.mjs {host} {port}
    ports: [8080]
    after: [redis]
    environment: { REDIS_URL: '{redis.url}', PACKAGE: '{settings.package}' }
  worker:
    run: node {dir}/worker.mjs
    after: [redis]
    restart: always
    environment: { REDIS_URL: '{redis.url}', PACKAGE: '{settings.package}' }
clientRole: api
clients:
  effects:
    http: { submit: 'PUT /jobs/{value}' }
    redis: { role: redis, effects: SMEMBERS done }
    atLeastOnce: true
    wait: 20s # a stalled job should return within 12 s
