roles:
  broker:
    run: mosquitto --config-file broker.conf
    files:
      broker.conf: |
        listener 1883 {host}
        allow_anonymous true
    ports: [1883]
    restart: always
  device:
    run: node {dir}/device.mjs
    after: [broker]
    environment: { BROKER_URL: 'mqtt://{broker.host}' }
  api:
    run: node {dir}/api.mjs
    ports: [8080]
    after: [broker, device]
    environment: { HOST: '{host}', BROKER_URL: 'mqtt://{broker.host}' }
clientRole: api
clients:
  effects:
    http: { submit: 'POST /submit/{value}', effects: GET /done }
    check: false
