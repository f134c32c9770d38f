/** Responds with a new id, in two parts, as a streamed response does. */
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';

createServer((request, response) => {
  request.resume();
  response.write(' ');
  setTimeout(() => response.end(JSON.stringify({ type: 'ok', value: randomUUID() })), 10);
}).listen(Number(process.env.PEER_PORT), process.env.HOST);
