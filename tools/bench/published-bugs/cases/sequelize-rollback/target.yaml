roles:
  db:
    use: postgres
    # Without a limit, the transaction of a client that has vanished keeps its locks for hours.
    config: { idle_in_transaction_session_timeout: 10s }
    schema: |
      CREATE TABLE accounts (id int PRIMARY KEY, balance int NOT NULL);
      INSERT INTO accounts SELECT generate_series(0, 7), 10;
  api:
    run: node {dir}/api.mjs
    ports: [8080]
    after: [db]
    environment: { HOST: '{host}', DB_URL: '{db.url}' }
clientRole: api
clients:
  bank:
    http:
      transfer:
        request: POST /transfer/{from}/{to}/{amount}
        preconditionFailed: { body: { status: insufficient-funds } }
      read: GET /balances
    check: false
