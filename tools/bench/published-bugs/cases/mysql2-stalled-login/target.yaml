roles:
  db: { use: mariadb, schema: 'CREATE TABLE orders (id int PRIMARY KEY, shipped boolean DEFAULT false)' }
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
    check: false
