roles:
  broker:
    run: nats-server --addr {host} --config broker.conf
    files:
      # With the default of 2 minutes, a dead worker would get its share of the requests for 6 minutes.
      broker.conf: |
        ping_interval: "10s"
    ports: [4222]
    restart: always
  worker:
    run: node {dir}/worker.mjs
    after: [broker]
    environment: { BROKER_HOST: '{broker.host}' }
  api:
    run: node {dir}/api.mjs
    ports: [8080]
    after: [broker, worker]
    environment: { HOST: '{host}', BROKER_HOST: '{broker.host}' }
clientRole: api
clients:
  effects:
    http: { submit: 'POST /submit/{value}', effects: GET /done }
    check: false
