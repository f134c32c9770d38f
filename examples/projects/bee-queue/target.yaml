# Tests that Bee-Queue processes every saved job at least once, even if a worker crashes or is disconnected.
# Install Redis. Then run "npm install" in this directory.
settings:
  callback: { default: 'on', choices: ['on', 'off'], doc: Whether checkStalledJobs gets a callback. }
roles:
  redis: { use: redis }
  api:
    run: node {dir}/api.mjs {host} {port}
    ports: [8080]
    after: [redis]
    environment: { REDIS_URL: '{redis.url}' }
  worker:
    run: node {dir}/worker.mjs
    after: [redis]
    environment: { REDIS_URL: '{redis.url}', CALLBACK: '{settings.callback}' }
clientRole: api
clients:
  effects:
    http: { submit: 'PUT /jobs/{value}' }
    redis: { role: redis, effects: SMEMBERS done }
    atLeastOnce: true
    wait: 2m # a stalled job returns after about 10 s
