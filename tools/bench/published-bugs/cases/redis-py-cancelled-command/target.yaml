roles:
  db: { use: redis }
  api:
    run: /usr/bin/python3 {dir}/api.py
    ports: [8080]
    after: [db]
    environment: { HOST: '{host}', DB_URL: '{db.url}', PYTHONPATH: '{dir}/conda' }
clientRole: api
clients:
  counter:
    http: { add: 'POST /add/{key}/{value}', read: 'GET /read/{key}' }
    check: false
