// A compaction keeps its own revision, so a watch may start there. A put at that revision is the control.
import { startCluster } from '../etcd.mjs';
import { prove, until } from '../prove.mjs';

const [member] = await startCluster(1);

async function eventsFrom(key, revision) {
  const last = await member.put(key, 'last');
  await member.call('kv/compaction', { revision, physical: true });
  const events = await member.watch(key, revision);
  await until('the last event', () => events.includes(`PUT ${last}`));
  return events;
}

const put = await member.put('a', 'first');
if (!(await eventsFrom('a', put)).includes(`PUT ${put}`)) throw new Error('the watch omits a put too');
await member.put('b', 'first');
const deletion = await member.delete('b');
const events = await eventsFrom('b', deletion);
prove(
  !events.includes(`DELETE ${deletion}`),
  `a watch from the delete at ${deletion} got ${events.join(', ')}`,
);
