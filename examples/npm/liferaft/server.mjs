/** Sets as a state machine on liferaft, with its own log on memdown. Reads go through the log too. */
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import Raft from '@markwylde/liferaft';
import Log from '@markwylde/liferaft/log.js';
import memdown from 'memdown';
import { serveOperations } from '../operation-server.mjs';
import { serial } from '../serial.mjs';

const { ID, HOST, HOSTS, PORT, PEER_PORT } = process.env;

// The package also rejects when a peer asks for an entry that it lacks. An exit would end a soak before the
// lost write shows, so this is only logged, as Node did before version 15.
process.on('unhandledRejection', (error) => console.error(error));

/** Each packet is a request. A reply is a request in the other direction. */
function send(host, packet) {
  const options = { method: 'POST', body: JSON.stringify(packet), signal: AbortSignal.timeout(1000) };
  fetch(`http://${host}:${PEER_PORT}/${packet.type?.replace(' ', '-')}`, options).catch(() => {});
}

const raft = new Raft(HOST, {
  Log,
  adapter: memdown,
  heartbeat: 100,
  'election min': 500,
  'election max': 1000,
});
for (const host of HOSTS.split(',')) raft.join(host, (packet) => send(host, packet));
raft.on('leader', () => console.log(`leader of term ${raft.term}`));
createServer(async (request, response) => {
  const packet = await json(request).catch(() => null);
  response.writeHead(204).end();
  if (packet !== null) raft.emit('data', packet, async (reply) => reply && send(packet.address, await reply));
}).listen(Number(PEER_PORT), HOST);

const sets = new Map();
const waiting = new Map();
raft.on('commit', ({ id, f, key, value }) => {
  if (!sets.has(key)) sets.set(key, new Set());
  if (f === 'add') sets.get(key).add(value);
  waiting.get(id)?.(f === 'add' ? { type: 'ok' } : { type: 'ok', value: [...sets.get(key)] });
  waiting.delete(id);
});

// Concurrent calls of `command` would get the same log index.
const inTurn = serial();
let commands = 0;
function propose(operation) {
  return new Promise((resolve, reject) => {
    const id = `${ID}/${++commands}`;
    waiting.set(id, resolve);
    inTurn(() => raft.command({ ...operation, id })).catch(reject);
  });
}

async function forward(operation, leader) {
  if (!leader || operation.isForwarded) return { type: 'fail', error: 'not-leader' };
  const body = JSON.stringify({ ...operation, isForwarded: true });
  const options = { method: 'POST', body, signal: AbortSignal.timeout(1000) };
  return (await fetch(`http://${leader}:${PORT}/${operation.f}`, options)).json();
}

serveOperations((operation) => {
  const completion = raft.state === Raft.LEADER ? propose(operation) : forward(operation, raft.leader);
  return completion.catch(() => ({ type: 'info' }));
});
