roles:
  db: { use: redis }
  api:
    run: node {dir}/api.mjs
    ports: [8080]
    after: [db]
    environment: { HOST: '{host}', DB_URL: '{db.url}' }
  worker:
    run: node {dir}/worker.mjs
    after: [db]
    environment: { DB_URL: '{db.url}' }
clientRole: api
clients:
  effects:
    http: { submit: 'POST /submit/{value}', effects: GET /done }
    # A job of a crashed worker waits for its lock and for two checks, each of 30 s.
    wait: 2m
    check: false
