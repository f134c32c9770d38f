"""A small library for nodes: request handlers, RPCs as coroutines, and the init handshake."""

import asyncio
import json
import sys
import traceback
from typing import Any, Awaitable, Callable, Optional

Body = dict[str, Any]
Handler = Callable[[Body], Awaitable[Optional[Body]]]

TIMEOUT = 0
NOT_SUPPORTED = 10
CRASH = 13
KEY_DOES_NOT_EXIST = 20
PRECONDITION_FAILED = 22
TXN_CONFLICT = 30

RPC_TIMEOUT_S = 1
LINE_BYTES_MAX = 1 << 24


class RpcError(Exception):
    def __init__(self, code: int, text: str) -> None:
        super().__init__(text)
        self.code = code


class Node:
    def __init__(self) -> None:
        self.id = ""
        self.node_ids: list[str] = []
        self._handlers: dict[str, Handler] = {"init": self._init}
        self._pending: dict[int, asyncio.Future[Body]] = {}
        self._tasks: set[asyncio.Future[None]] = set()
        self._last_msg_id = 0

    def handler(self, function: Handler) -> Handler:
        """Handles the requests whose type is the function's name. It returns the fields of the reply."""
        self._handlers[function.__name__] = function
        return function

    def spawn(self, coroutine: Awaitable[None]) -> None:
        task = asyncio.ensure_future(coroutine)
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    def send(self, dest: str, body: Body) -> None:
        print(json.dumps({"src": self.id, "dest": dest, "body": body}), flush=True)

    async def rpc(self, dest: str, body: Body) -> Body:
        self._last_msg_id += 1
        msg_id = self._last_msg_id
        self._pending[msg_id] = asyncio.get_running_loop().create_future()
        self.send(dest, {**body, "msg_id": msg_id})
        try:
            reply = await asyncio.wait_for(self._pending[msg_id], RPC_TIMEOUT_S)
        except asyncio.TimeoutError:
            raise RpcError(TIMEOUT, "no reply") from None
        finally:
            del self._pending[msg_id]
        if reply["type"] == "error":
            raise RpcError(reply["code"], reply.get("text", ""))
        return reply

    async def read(self, service: str, key: Any, fallback: Any) -> Any:
        try:
            return (await self.rpc(service, {"type": "read", "key": key}))["value"]
        except RpcError as error:
            if error.code == KEY_DOES_NOT_EXIST:
                return fallback
            raise

    async def cas(self, service: str, key: Any, old: Any, new: Any) -> bool:
        try:
            await self.rpc(service, {"type": "cas", "key": key, "from": old, "to": new, "create_if_not_exists": True})
            return True
        except RpcError as error:
            if error.code == PRECONDITION_FAILED:
                return False
            raise

    def run(self) -> None:
        asyncio.run(self._serve())

    async def _init(self, body: Body) -> None:
        self.id, self.node_ids = body["node_id"], body["node_ids"]

    async def _serve(self) -> None:
        reader = asyncio.StreamReader(limit=LINE_BYTES_MAX)
        await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), sys.stdin)
        async for line in reader:
            message = json.loads(line)
            body = message["body"]
            if "in_reply_to" not in body:
                self.spawn(self._handle(message["src"], body))
            elif (future := self._pending.get(body["in_reply_to"])) and not future.done():
                future.set_result(body)

    async def _handle(self, src: str, body: Body) -> None:
        try:
            if body["type"] not in self._handlers:
                raise RpcError(NOT_SUPPORTED, f"no handler for {body['type']}")
            reply = {**(await self._handlers[body["type"]](body) or {}), "type": body["type"] + "_ok"}
        except RpcError as error:
            reply = {"type": "error", "code": error.code, "text": str(error)}
        except Exception as error:
            traceback.print_exc()
            reply = {"type": "error", "code": CRASH, "text": str(error)}
        self.send(src, {**reply, "in_reply_to": body["msg_id"]})
