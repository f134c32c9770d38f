"""Registers on PySyncObj, behind HTTP. Reads go through the log too. Usage: syncobj.py HOST PEER,PEER"""
import json
import os
import queue
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, SyncObjConsumer, SyncObjException, replicated


class Registers(SyncObjConsumer):
    def __init__(self) -> None:
        super().__init__()
        self.values: dict[int, int] = {}

    @replicated
    def apply(self, f: str, key: int, value: int | None = None, expected: int | None = None) -> tuple[int, dict]:
        if f == 'cas' and self.values.get(key) != expected:
            return 409, {}
        if f != 'read':
            self.values[key] = value
        return 200, {'value': self.values.get(key)}


class Handler(BaseHTTPRequestHandler):
    protocol_version = 'HTTP/1.1'

    def reply(self, status: int, body: dict) -> None:
        text = json.dumps(body).encode()
        self.wfile.write(b'HTTP/1.1 %d -\r\nContent-Length: %d\r\n\r\n%s' % (status, len(text), text))

    def do_GET(self) -> None:
        members = [node.id for node in [raft.selfNode, *raft.otherNodes]]
        self.reply(200, {'leads': raft._isLeader(), 'members': members})

    def do_PUT(self) -> None:
        raft.forceLogCompaction()
        self.reply(200, {})

    def do_DELETE(self) -> None:
        """Gives up the leadership. The library has no other way to step down than to stop."""
        if raft._isLeader():
            os._exit(0)
        self.reply(200, {})

    def do_PATCH(self) -> None:
        """Serves /add/HOST and /remove/HOST. A late reply to the library's own syncobj_admin kills the Raft thread."""
        _, change, member = self.path.split('/')
        errors: queue.Queue[int] = queue.Queue()
        request = raft.addNodeToCluster if change == 'add' else raft.removeNodeFromCluster
        request(f'{member}:4321', lambda _, error: errors.put(error))
        error = errors.get()
        self.reply(200 if error == FAIL_REASON.SUCCESS else 500, {'error': error})

    def do_POST(self) -> None:
        operation = json.loads(self.rfile.read(int(self.headers['content-length'])))
        try:
            self.reply(*registers.apply(**operation, sync=True, timeout=3))
        except SyncObjException as error:
            self.reply(500, {'error': error.errorCode})


host, peers = sys.argv[1], sys.argv[2].split(',')
registers = Registers()
conf = SyncObjConf(journalFile='journal', fullDumpFile='dump', useFork=False, dynamicMembershipChange=True)
raft = SyncObj(f'{host}:4321', peers, conf, consumers=[registers])
ThreadingHTTPServer((host, 8080), Handler).serve_forever()
