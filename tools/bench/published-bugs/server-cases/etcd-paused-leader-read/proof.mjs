// Relays delay the leader's messages, in order, and the leader is paused while the others elect a successor.
// It then receives a new read, the retry of an old read, and a heartbeat response that names the old read.
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { startCluster } from '../etcd.mjs';
import { prove, sleep, until } from '../prove.mjs';

/** A Raft message follows its length of eight bytes, and begins with its type. */
const typeMark = (type) => Buffer.from([0x08, type, 0x10]);
const READ_INDEX = typeMark(15);
const HEARTBEAT_RESPONSE = typeMark(9);

/** The held chunks of each delayed link, by the identifiers of its sender and its receiver. */
const held = new Map();
const link = (from, to) => `${from.id}>${to.id}`;

/** A member fetches a stream from each peer, so the messages of a stream travel in its response. */
async function relay(member) {
  const server = createServer((inbound) => {
    const outbound = connect(member.peerPort, '127.0.0.1');
    const peer = {};
    function forward(socket, chunk, name) {
      if (held.has(name)) held.get(name).push({ socket, chunk });
      else socket.write(chunk);
    }
    inbound.on('data', (chunk) => {
      peer.id ??= /^X-Server-From: (\w+)/im.exec(chunk)?.[1];
      forward(outbound, chunk, link(peer, member));
    });
    outbound.on('data', (chunk) => forward(inbound, chunk, link(member, peer)));
    for (const socket of [inbound, outbound]) {
      socket.setNoDelay().on('error', () => {});
      socket.on('close', () => [inbound, outbound].map((each) => each.destroy()));
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server.address().port;
}

/** Delivers the chunks of a link up to the first one that `isLast` accepts, and reports whether one did. */
function deliver(name, isLast) {
  const chunks = held.get(name);
  const count = chunks.findIndex(({ chunk }) => isLast(chunk)) + 1;
  for (const { socket, chunk } of chunks.splice(0, count)) socket.write(chunk);
  return count > 0;
}

const [leader, reader, other] = await startCluster(3, { relay, flags: ['--election-timeout', '2000'] });
await leader.put('key', 'old');
await sleep(300);
const [fromReader, fromOther] = [link(reader, leader), link(other, leader)];
for (const name of [fromReader, fromOther, link(leader, reader)]) held.set(name, []);
reader.get('key').catch(() => {});
await until('the old read', () => deliver(fromReader, (chunk) => chunk.includes(READ_INDEX)));
// Each heartbeat names the pending read in its context, a field of eight bytes, and so does each response.
const namesRead = (chunk) => chunk.includes(HEARTBEAT_RESPONSE) && chunk.includes('\x62\x08');
await until('two responses', () => held.get(fromOther).filter(({ chunk }) => namesRead(chunk)).length >= 2);
deliver(fromOther, namesRead);
await sleep(100);
held.set(link(leader, other), []);
leader.process.kill('SIGSTOP');
await until('a new leader', async () => {
  const status = await other.call('maintenance/status');
  return status.leader && BigInt(status.leader).toString(16) !== leader.id;
});
await other.put('key', 'new');
leader.process.kill('SIGCONT');
const read = leader.get('key').catch(() => 'an error');
await sleep(100);
const wasRetried = deliver(fromReader, (chunk) => chunk.includes(READ_INDEX));
await sleep(100);
deliver(fromOther, namesRead);
const value = await Promise.race([read, sleep(2000, 'nothing')]);
const retry = wasRetried ? 'with a retry' : 'without a retry';
prove(value === 'old', `${retry}, a read after the acknowledged put of "new" returned ${value}`);
