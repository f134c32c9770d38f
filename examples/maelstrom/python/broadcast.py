#!/usr/bin/env python3
"""broadcast: forwards each new message to its neighbours, and retries until they acknowledge it."""

from node import Body, Node, RpcError

node = Node()
messages: set[int] = set()
neighbours: list[str] = []


async def forward(neighbour: str, message: int) -> None:
    while True:
        try:
            await node.rpc(neighbour, {"type": "broadcast", "message": message})
            return
        except RpcError:
            continue


@node.handler
async def topology(body: Body) -> None:
    neighbours[:] = body["topology"][node.id]
    for neighbour in neighbours:
        for message in messages:
            node.spawn(forward(neighbour, message))


@node.handler
async def broadcast(body: Body) -> None:
    if body["message"] not in messages:
        messages.add(body["message"])
        for neighbour in neighbours:
            node.spawn(forward(neighbour, body["message"]))


@node.handler
async def read(_: Body) -> Body:
    return {"messages": sorted(messages)}


node.run()
