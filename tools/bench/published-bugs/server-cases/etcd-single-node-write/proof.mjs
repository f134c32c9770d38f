// Writes to the WAL are slow, and the member is killed as soon as it has acknowledged a put.
import { readdirSync } from 'node:fs';
import { startCluster } from '../etcd.mjs';
import { directory, kill, prove, strace } from '../prove.mjs';

const [member] = await startCluster(1);
await member.put('key', 'old');
const wal = `${directory}/${member.name}/member/wal`;
const file = readdirSync(wal).find((name) => name.endsWith('.wal'));
await strace(member.process, ['-P', `${wal}/${file}`, '-e', 'inject=write:delay_enter=2s']);
await member.put('key', 'new');
await kill(member.process);
await member.start();
const value = await member.get('key');
prove(value !== 'new', `after the acknowledged put of "new" and a kill, the key is "${value}"`);
