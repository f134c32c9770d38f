roles:
  db:
    use: postgres
    schema: |
      CREATE TABLE accounts (id int PRIMARY KEY, balance bigint);
      CREATE TABLE entries (account int, amount bigint);
    config: { idle_in_transaction_session_timeout: 5s }
  api:
    run: node {dir}/api.mjs
    ports: [8080]
    after: [db]
    environment: { HOST: '{host}', DB_URL: '{db.url}' }
clientRole: api
clients:
  counter:
    http: { add: 'POST /add/{key}/{value}', read: 'GET /read/{key}' }
    check: false
