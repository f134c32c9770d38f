roles:
  db: { use: postgres }
  api:
    run: node {dir}/api.mjs
    ports: [8080]
    after: [db]
    environment: { HOST: '{host}', DB_URL: '{db.url}' }
clientRole: api
clients:
  effects:
    http: { submit: 'POST /submit/{value}' }
    postgres:
      role: db
      effects: SELECT DISTINCT (data->>'order')::int FROM pgboss.job WHERE name = 'mail'
    check: false
