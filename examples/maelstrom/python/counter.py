#!/usr/bin/env python3
"""g-counter and pn-counter: a stateless node on the sequentially consistent service."""

import uuid

from node import Body, Node

node = Node()


@node.handler
async def add(body: Body) -> None:
    # A stale value makes the compare-and-set fail, so no add is lost.
    while True:
        value = await node.read("seq-kv", "counter", 0)
        if await node.cas("seq-kv", "counter", value, value + body["delta"]):
            return


@node.handler
async def read(_: Body) -> Body:
    # Writing a new value moves this node to the latest state of the service.
    await node.rpc("seq-kv", {"type": "write", "key": node.id, "value": uuid.uuid4().hex})
    return {"value": await node.read("seq-kv", "counter", 0)}


node.run()
