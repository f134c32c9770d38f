# The same stack with a worker that loses orders when it is killed.
services:
  redis:
    extends: { file: compose.yaml, service: redis }
  api:
    extends: { file: compose.yaml, service: api }
  worker:
    extends: { file: compose.yaml, service: worker }
    command: node lossy-worker.mjs
  tester:
    extends: { file: compose.yaml, service: tester }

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
