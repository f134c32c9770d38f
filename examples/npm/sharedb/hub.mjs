/** A ShareDB server with one document. It logs each operation durably, and serves the logged state. */
import { appendFileSync, existsSync, fsyncSync, openSync, readFileSync, truncateSync } from 'node:fs';
import { createServer } from 'node:http';
import { Duplex } from 'node:stream';
import { WebSocketServer } from 'ws';

const { HOST, PEER_PORT, SETTINGS } = process.env;
const { default: ShareDB } = await import(JSON.parse(SETTINGS).package);
const LOG = 'ops.jsonl';

const complete = existsSync(LOG) ? /^(\{[ -~]*\}\n)*/.exec(readFileSync(LOG, 'latin1'))[0] : '';
const log = openSync(LOG, 'a');
truncateSync(LOG, complete.length);
for (const descriptor of [log, openSync('.', 'r')]) fsyncSync(descriptor);

const { uri } = ShareDB.types.defaultType;
const ops = [
  { v: 0, create: { type: uri, data: {} }, m: {} },
  ...complete.split('\n').slice(0, -1).map(JSON.parse),
];
const addedBy = ({ op = [] }) => op.map(({ p }) => p[0]);
const entries = new Set(ops.flatMap(addedBy));
const data = Object.fromEntries([...entries].map((entry) => [entry, 1]));

const db = new ShareDB.MemoryDB();
db.ops = { sets: { all: ops } };
db.docs = { sets: { all: { v: ops.length, type: uri, data, m: {} } } };
const writeOp = db._writeOpSync.bind(db);
db._writeOpSync = (collection, id, op) => {
  appendFileSync(log, `${JSON.stringify(op)}\n`);
  fsyncSync(log);
  for (const entry of addedBy(op)) entries.add(entry);
  return writeOp(collection, id, op);
};
const backend = new ShareDB({ db, disableDocAction: true, disableSpaceDelimitedActions: true });

const server = createServer((request, response) => {
  const prefix = `${request.url.slice(1)} `;
  const own = [...entries].filter((entry) => entry.startsWith(prefix));
  response.end(JSON.stringify(own.map((entry) => Number(entry.slice(prefix.length)))));
});
new WebSocketServer({ server }).on('connection', (socket) => {
  const stream = new Duplex({
    objectMode: true,
    read() {},
    write: (message, _encoding, done) => socket.send(JSON.stringify(message), () => done()),
  });
  socket.on('message', (message) => stream.push(JSON.parse(message)));
  socket.on('close', () => stream.push(null)).on('error', () => {});
  backend.listen(stream);
});
server.listen(Number(PEER_PORT), HOST);
