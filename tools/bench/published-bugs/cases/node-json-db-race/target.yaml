run: node {dir}/api.mjs
ports: [8080]
environment: { HOST: '{host}' }
clients:
  effects:
    http: { submit: 'POST /submit/{value}', effects: GET /orders }
    check: false
