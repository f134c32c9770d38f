// A watch starts in the past, and requests a progress notice before it has caught up.
import { startCluster } from '../etcd.mjs';
import { prove, until } from '../prove.mjs';

const [member] = await startCluster(1);
const revision = await member.put('key', 'value');
const events = await member.watch('key', revision, [{ progress_request: {} }]);
await until('the event', () => events.includes(`PUT ${revision}`));
prove(events[0] === `PROGRESS ${revision}`, `a watch from revision ${revision} got ${events.join(', ')}`);
