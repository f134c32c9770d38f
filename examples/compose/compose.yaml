# An order service: the API queues orders in Redis, and a worker ships them.
services:
  redis:
    build: { context: ., target: redis }
    command: redis-server --appendonly yes --appendfsync always --protected-mode no --dir /data
    volumes: [redis-data:/data]
    healthcheck:
      test: redis-cli ping | grep -q PONG
      interval: 1s
      start_period: 30s

  api:
    build: { context: ., target: app }
    command: node api.mjs
    depends_on:
      redis: { condition: service_healthy }
    healthcheck:
      test: [CMD, bash, -c, ': </dev/tcp/127.0.0.1/8080']
      interval: 1s
      start_period: 30s

  worker:
    build: { context: ., target: app }
    command: node worker.mjs
    depends_on:
      redis: { condition: service_healthy }
    healthcheck:
      test: [CMD, test, -e, /tmp/started]
      interval: 1s
      start_period: 30s

  # Holds the test commands, and is otherwise idle.
  tester:
    build: { context: ., target: tester }
    command: sleep infinity

volumes:
  redis-data:

x-faultline:
  clientService: api
  clients:
    effects:
      http:
        port: 8080
        submit: POST /orders/{value}
        effects: { request: GET /shipped, result: orders }
