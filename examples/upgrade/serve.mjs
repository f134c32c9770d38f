/** An HTTP server that drains on SIGTERM: it accepts no new connections, and finishes its requests. */
import { createServer } from 'node:http';

export function serve(handle) {
  const server = createServer(async (request, response) => {
    const [status, result] = await handle(request).then(
      (value) => [200, value],
      (error) => [503, error.message],
    );
    // A busy keep-alive connection would otherwise hold the server open until it is killed.
    if (!server.listening) response.setHeader('connection', 'close');
    response.writeHead(status).end(JSON.stringify(result ?? null));
  });
  server.listen(Number(process.env.PORT), process.env.HOST);
  process.on('SIGTERM', () => server.close(() => process.exit(0)));
}
