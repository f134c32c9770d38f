#!/usr/bin/env python3
"""echo: replies with the payload of the request."""

from node import Body, Node

node = Node()


@node.handler
async def echo(body: Body) -> Body:
    return {"echo": body["echo"]}


node.run()
