roles:
  store:
    run: node {dir}/store.mjs
    ports: [8080]
    environment: { HOST: '{host}' }
  api:
    run: /usr/bin/python3 {dir}/api.py
    ports: [8080]
    after: [store]
    environment:
      HOST: '{host}'
      STORE_URL: 'http://{store.host}:8080'
      PYTHONPATH: '{dir}/conda'
clientRole: api
clients:
  set:
    http: { add: 'POST /add/{key}/{value}', read: 'GET /read/{key}' }
    check: false
