#!/usr/bin/env python3
"""txn-list-append and txn-rw-register: the database is one value, replaced with compare-and-set."""

from node import TXN_CONFLICT, Body, Node, RpcError

node = Node()


@node.handler
async def txn(body: Body) -> Body:
    before = await node.read("lin-kv", "database", {})
    after = dict(before)
    completed = []
    for f, key, value in body["txn"]:
        if f == "r":
            value = after.get(str(key))
        else:
            after[str(key)] = [*after.get(str(key), []), value] if f == "append" else value
        completed.append([f, key, value])
    if not await node.cas("lin-kv", "database", before, after):
        raise RpcError(TXN_CONFLICT, "another transaction committed first")
    return {"txn": completed}


node.run()
