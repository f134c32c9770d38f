#!/usr/bin/env python3
"""echo"""

from node import Body, Node

node = Node()


@node.handler
async def echo(body: Body) -> Body:
    return {"echo": body["echo"]}


node.run()
