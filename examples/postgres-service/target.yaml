# A Node service and its PostgreSQL. It loses updates, unless `--set rowLock=on` selects the fix.
settings: { rowLock: 'off' }
roles:
  db: { use: postgres, schemaFile: schema.sql }
  api:
    run: node {dir}/server.mjs {host} {port}
    ports: [7441]
    after: [db]
    environment: { DATABASE_URL: '{db.url}', ROW_LOCK: '{settings.rowLock}' }
clientRole: api
clients:
  counter:
    http:
      add: { request: 'POST /accounts/{key}', json: { amount: '{value}' } }
      read: { request: 'GET /accounts/{key}', result: balance }
