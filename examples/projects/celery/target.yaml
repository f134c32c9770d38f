# Tests that Celery, with late acknowledgments and Redis as its broker, runs every task that it has accepted.
# The application is api.py and tasks.py.
# Install Redis, and the Python packages of requirements.txt for the python3 in the PATH.
roles:
  redis: { use: redis }
  api:
    run: python3 {dir}/api.py
    ports: [8080]
    after: [redis]
    environment: { HOST: '{host}', REDIS_URL: '{redis.url}' }
  worker:
    run: python3 -m celery -A tasks worker --concurrency 1
    after: [redis]
    environment: { PYTHONPATH: '{dir}', REDIS_URL: '{redis.url}' }
clientRole: api
clients:
  effects:
    http: { submit: 'PUT /jobs/{value}' }
    redis: { role: redis, effects: SMEMBERS done }
    atLeastOnce: true
    wait: 4m # a worker looks for unacknowledged tasks every 100 s
