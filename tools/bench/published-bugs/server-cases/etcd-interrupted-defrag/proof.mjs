// The member is killed before a defragmentation renames its copy. A key is then deleted and compacted away.
import { startCluster } from '../etcd.mjs';
import { kill, prove, sleep, strace } from '../prove.mjs';

const [member] = await startCluster(1);
await member.put('key', 'deleted');
await strace(member.process, ['-e', 'trace=/^rename', '-e', 'inject=/^rename:signal=KILL']);
member.call('maintenance/defragment').catch(() => {});
await member.process.ended;
await member.start();
await member.delete('key');
await member.call('kv/compaction', { revision: await member.put('other', 'value'), physical: true });
await member.call('maintenance/defragment');
// Only a start reads the index of the keys from the file again.
await sleep(500);
await kill(member.process);
await member.start();
const value = await member.get('key');
prove(value !== null, `after its delete, the key is ${JSON.stringify(value)}`);
