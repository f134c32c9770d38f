"""Shows the lost task without faultline: python3 lost-reply.py brpop|ack

The script starts Redis and a worker on 127.0.0.1, and sends three tasks. A proxy closes one connection of
the worker. With "brpop", it does so in place of the reply that carries the first task. With "ack", which is
the control, it does so in place of the worker's acknowledgment of that task.
"""
import os
import socket
import subprocess
import sys
import tempfile
import threading
import time

HOST = '127.0.0.1'
TRIGGERS = {
    'brpop': lambda data: data.startswith(b'*2\r\n$6\r\ncelery') and b'tasks.record' in data,
    'ack': lambda data: b'HDEL' in data,
}
if len(sys.argv) != 2 or sys.argv[1] not in TRIGGERS:
    sys.exit(__doc__)
is_trigger = TRIGGERS[sys.argv[1]]
has_closed = threading.Event()

with socket.create_server((HOST, 0)) as probe:
    redis_port = probe.getsockname()[1]
proxy = socket.create_server((HOST, 0))


def forward(source, sink):
    try:
        while data := source.recv(65536):
            if not has_closed.is_set() and is_trigger(data):
                has_closed.set()
                print('closed a connection at', data[:40])
                break
            sink.sendall(data)
        source.shutdown(socket.SHUT_RDWR)
        sink.shutdown(socket.SHUT_RDWR)
    except OSError:
        pass


def accept():
    while True:
        client, _ = proxy.accept()
        upstream = socket.create_connection((HOST, redis_port))
        for ends in ((client, upstream), (upstream, client)):
            threading.Thread(target=forward, args=ends, daemon=True).start()


# The module reads this variable when it is imported. Only the worker connects through the proxy.
os.environ['REDIS_URL'] = f'redis://{HOST}:{redis_port}'
from tasks import record, redis

directory = tempfile.TemporaryDirectory()
server = subprocess.Popen(
    ['redis-server', '--bind', HOST, '--port', str(redis_port), '--save', ''],
    cwd=directory.name,
    stdout=subprocess.DEVNULL,
)
threading.Thread(target=accept, daemon=True).start()
worker = subprocess.Popen(
    [sys.executable, '-m', 'celery', '-A', 'tasks', 'worker', '--concurrency', '1'],
    cwd=os.path.dirname(os.path.abspath(__file__)),
    env={**os.environ, 'REDIS_URL': f'redis://{HOST}:{proxy.getsockname()[1]}'},
    stdout=subprocess.DEVNULL,
    stderr=subprocess.DEVNULL,
)
try:
    time.sleep(1)  # Redis is starting.
    for n in (1, 2, 3):
        record.delay(n)
    deadline = time.time() + 60
    while not redis.sismember('done', 3) and time.time() < deadline:
        time.sleep(0.5)
    time.sleep(2)
    done = sorted(int(n) for n in redis.smembers('done'))
    print('done:', done, 'queued:', redis.llen('celery'), 'unacknowledged:', redis.hlen('unacked'))
finally:
    for process in (worker, server):
        process.terminate()
        process.wait()
    directory.cleanup()
