// A notes application without dependencies: node server.mjs HOST PORT [BUG]
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { BUGS } from './bugs.mjs';
import { Notes } from './service.mjs';
import { Store } from './store.mjs';

const [host, port, bug] = process.argv.slice(2);
const notes = new Notes(new Store());
BUGS[bug]?.(notes);
notes.store.open();

async function answer(request) {
  const { method, headers } = request;
  const { pathname, searchParams } = new URL(request.url, 'http://notes');
  const id = Number(pathname.split('/')[2]);
  const version = headers['if-match'] && Number(headers['if-match'].replaceAll('"', ''));
  const body = ['POST', 'PATCH'].includes(method) ? await json(request).catch(() => null) : {};
  if (body === null) return [400, { error: 'the body must be a JSON object' }];
  switch (`${method} ${pathname.replace(/\/\d+$/, '/ID')}`) {
    case 'POST /notes':
      return notes.create(body, headers['idempotency-key']);
    case 'GET /notes':
      return notes.list(Number(searchParams.get('after')));
    case 'GET /notes/ID':
      return notes.read(id);
    case 'PATCH /notes/ID':
      return notes.update(id, body, version);
    case 'DELETE /notes/ID':
      return notes.delete(id);
    default:
      return [404, { error: 'no such route' }];
  }
}

createServer(async (request, response) => {
  const [status, body] = await answer(request);
  if (body?.version !== undefined) response.setHeader('etag', `"${body.version}"`);
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}).listen(Number(port), host);
