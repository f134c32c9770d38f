# Tests that BullMQ runs every job that it has accepted: plain, delayed, prioritized, retried or in a flow.
# Install Redis. Then run "npm install" in this directory.
roles:
  redis: { use: redis }
  api:
    run: node {dir}/api.mjs
    ports: [8080]
    after: [redis]
    environment: { HOST: '{host}', REDIS_URL: '{redis.url}' }
  worker:
    run: node {dir}/worker.mjs
    after: [redis]
    environment: { REDIS_URL: '{redis.url}' }
clientRole: api
clients:
  effects:
    http: { submit: 'PUT /jobs/{value}' }
    redis: { role: redis, effects: SMEMBERS done }
    atLeastOnce: true
    wait: 3m # a stalled job returns after about a minute
