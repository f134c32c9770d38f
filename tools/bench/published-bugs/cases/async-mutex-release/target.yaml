run: node {dir}/api.mjs
ports: [8080]
environment: { HOST: '{host}' }
clients:
  counter:
    http: { add: 'POST /add/{key}/{value}', read: 'GET /read/{key}' }
    check: false
