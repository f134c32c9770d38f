// A follower with an open watch is paused until the leader has discarded the entries that it lacks.
import { startCluster } from '../etcd.mjs';
import { prove, until } from '../prove.mjs';

/** A leader keeps 5,000 entries behind its snapshot, and sends up to 512 messages without a response. */
const WRITERS = 50;
const WRITES_EACH = 130;

const [leader, follower] = await startCluster(3, { flags: ['--snapshot-count', '100'] });
const events = await follower.watch('key', 0);
const first = await leader.put('key', 'first');
await until('the first event', () => events.includes(`PUT ${first}`));
follower.process.kill('SIGSTOP');
async function write() {
  for (let count = 0; count < WRITES_EACH; count++) await leader.put('other', 'value');
}
await Promise.all(Array.from({ length: WRITERS }, write));
const last = await leader.put('key', 'last');
follower.process.kill('SIGCONT');
await until('the last event', () => events.includes(`PUT ${last}`));
if (!/applying snapshot/.test(follower.process.output)) throw new Error('the follower needed no snapshot');
prove(new Set(events).size < events.length, `one watch got ${events.join(', ')}`);
