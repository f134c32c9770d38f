/** Without faultline: `node log-matching.mjs` partitions a leader. Two commands are committed at index 1. */
import { setTimeout as sleep } from 'node:timers/promises';
import Raft from '@markwylde/liferaft';
import Log from '@markwylde/liferaft/log.js';
import memdown from 'memdown';

const addresses = ['a', 'b', 'c'];
const nodes = new Map();
let isolated = null;

function send(from, to, packet) {
  if (from === isolated || to === isolated) return;
  const copy = JSON.parse(JSON.stringify(packet));
  setImmediate(() => nodes.get(to).emit('data', copy, async (reply) => reply && send(to, from, await reply)));
}

for (const address of addresses) {
  const raft = new Raft(address, { Log, adapter: memdown });
  for (const peer of addresses) raft.join(peer, (packet) => send(address, peer, packet));
  raft.on('commit', (command) => console.log(`${address} commits "${command}"`));
  nodes.set(address, raft);
}

async function leader() {
  for (;;) {
    await sleep(1000);
    const found = [...nodes.values()].find((raft) => raft.state === Raft.LEADER && raft.address !== isolated);
    if (found !== undefined) return found;
  }
}

const old = await leader();
isolated = old.address;
await old.command('sent to the isolated leader');
await (await leader()).command('sent to the new leader');
await sleep(500);
isolated = null;
await sleep(1000);
process.exit();
