roles:
  db: { use: redis }
  api:
    run: node {dir}/api.mjs
    ports: [8080]
    after: [db]
    environment: { HOST: '{host}', DB_URL: '{db.url}' }
clientRole: api
clients:
  set:
    http: { add: 'POST /add/{key}/{value}', read: 'GET /read/{key}' }
    check: false
