/** A store with a change feed on all three HTTP transports. Each change is a message of its own. */
import { once } from 'node:events';
import http from 'node:http';
import { json } from 'node:stream/consumers';
import { WebSocketServer } from 'ws';

export const TOKEN = 'Bearer feed-token';

/** `distort` may plant a mistake in the messages that a new stream catches up with. */
export async function feedServer(distort = (messages) => messages) {
  const log = [];
  const items = new Map();
  const streams = new Set();
  const state = { revision: 0, oldest: 1, opened: 0 };
  const commit = (pairs) => {
    const r = String(++state.revision);
    for (const { k, v } of pairs) {
      const change = { r, k, v };
      log.push(change);
      if (v === undefined) items.delete(k);
      else items.set(k, change);
      for (const stream of streams) stream(change);
    }
    return { r };
  };
  const subscribe = (query, send, socket) => {
    const [from, key] = [Number(query.from), query.key];
    const isWanted = ({ r, k }) => r >= from && (key ?? k) === k;
    const stream = (change) => isWanted(change) && send(change);
    state.opened++;
    if (from < state.oldest) return send({ type: 'gone', oldest: state.oldest, through: state.oldest - 1 });
    send({ type: 'created', r: state.revision });
    for (const each of distort(log.filter(isWanted))) send(each);
    streams.add(stream);
    socket.on('close', () => streams.delete(stream));
  };
  const server = http.createServer(async (request, response) => {
    const { pathname, searchParams } = new URL(request.url, 'http://store');
    const query = Object.fromEntries(searchParams);
    const reply = (body, status = 200) => response.writeHead(status).end(JSON.stringify(body));
    if (pathname === '/login') return reply({ token: TOKEN });
    if (request.headers.authorization !== TOKEN) return reply({}, 401);
    if (pathname === '/txn') return reply(commit(await json(request)));
    if (pathname === '/items') return reply({ r: state.revision, items: [...items.values()] });
    if (pathname === '/delete') return items.has(query.k) ? reply(commit([query])) : reply({}, 404);
    if (pathname === '/compact') {
      state.oldest = Number(query.r) + 1;
      return reply({});
    }
    if (pathname === '/json-lines')
      return subscribe(query, (each) => response.write(`${JSON.stringify(each)}\n`), response);
    if (pathname !== '/sse') return reply({}, 404);
    if (query.from < state.oldest) return reply({ data: { type: 'gone', oldest: state.oldest } }, 410);
    subscribe(query, (each) => response.write(`data: ${JSON.stringify(each)}\n\n`), response);
  });
  const verifyClient = ({ req }) => req.headers.authorization === TOKEN;
  const sockets = new WebSocketServer({ server, path: '/websocket', verifyClient });
  sockets.on('connection', (socket) => {
    const send = (each) => socket.send(JSON.stringify(each));
    socket.on('message', (data) => {
      const message = JSON.parse(String(data));
      if (message.progress) send({ type: 'progress', r: state.revision });
      else subscribe(message, send, socket);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { port: server.address().port, state, commit, close: () => server.close().closeAllConnections() };
}

export function feedDescription(stream: string) {
  const at = stream === 'sse' ? 'data.' : '';
  const typed = (type) => ({ body: stream === 'sse' ? { data: { type } } : { type } });
  const field = stream === 'websocket' ? 'json' : 'query';
  return {
    keyPrefix: 'k',
    http: {
      login: { request: 'POST /login', save: { token: 'token' } },
      headers: { authorization: '{token}' },
      write: { request: 'POST /txn', each: { k: '{key}', v: '{value}' }, json: '{writes}', result: 'r' },
      delete: { request: 'POST /delete?k={key}', result: 'r', notFound: 404 },
      read: {
        request: 'GET /items',
        result: 'r',
        changes: { at: 'items', key: 'k', value: 'v', revision: 'r' },
      },
      compact: 'POST /compact?r={revision}',
      watch: {
        stream,
        request: `GET /${stream}`,
        [field]: { from: '{from}' },
        oneKey: { [field]: { from: '{from}', key: '{key}' } },
        changes: { key: `${at}k`, value: `${at}v`, revision: `${at}r` },
        progress: {
          when: typed('progress'),
          revision: `${at}r`,
          ...(field === 'json' && { send: { progress: 1 } }),
        },
        compacted: { when: typed('gone'), oldest: `${at}oldest` },
      },
    },
  };
}
