/** The HTTP side of the replicated examples: a request is an operation, and its response the completion. */
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

/** `perform` takes `{ f, key, value }` and returns a completion, or a promise of one. */
export function serveOperations(perform) {
  const server = createServer(async (request, response) => {
    // A client that has timed out closes its connection, possibly in the middle of its request.
    const operation = await json(request).catch(() => null);
    if (operation !== null) response.end(JSON.stringify(await perform(operation)));
  });
  server.listen(Number(process.env.PORT), process.env.HOST);
}
