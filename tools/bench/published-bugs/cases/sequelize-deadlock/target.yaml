roles:
  db:
    use: mariadb
    # Without a limit, the transaction of a client that has vanished keeps its locks for hours.
    config: { idle-transaction-timeout: 5 }
    schema: |
      CREATE TABLE accounts (id int PRIMARY KEY, balance int NOT NULL);
      INSERT INTO accounts SELECT seq, 10 FROM seq_0_to_7;
  api:
    count: 2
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
        conflict: { body: { status: deadlock } }
      read: GET /balances
    check: false
