"""One task, which adds its number to the set "done". A set makes a second delivery harmless."""
import os
import time
from celery import Celery
from redis import Redis

app = Celery('tasks', broker=os.environ['REDIS_URL'])
app.conf.update(
    task_acks_late=True,  # acknowledge a task only after it has run
    task_reject_on_worker_lost=True,
    broker_connection_max_retries=None,  # reconnect forever
    broker_transport_options={'visibility_timeout': 5},  # deliver again after 5 s, not after an hour
    worker_cancel_long_running_tasks_on_connection_loss=True,
)
redis = Redis.from_url(os.environ['REDIS_URL'], socket_timeout=5)


@app.task
def record(n):
    while True:
        try:
            return redis.sadd('done', n)
        except Exception:  # Redis is down; the task itself must never fail
            time.sleep(1)
