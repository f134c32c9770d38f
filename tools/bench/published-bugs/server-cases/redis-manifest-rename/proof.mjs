// Records the system calls around a rewrite. Only the renamed manifest names the file that later writes go
// to, so its directory must be synced before such a write is acknowledged. The script cuts no power.
import { execFileSync } from 'node:child_process';
import { freePort, prove, start, strace, until } from '../prove.mjs';

const port = await freePort();
const server = start(
  'redis-server',
  `--bind 127.0.0.1 --port ${port} --appendonly yes --appendfsync always`.split(' '),
);
await until('Redis', () => server.output.includes('Ready to accept connections'));
const tracer = await strace(server, ['-e', 'trace=/^rename,fsync,fdatasync,write']);
execFileSync('redis-cli', ['-h', '127.0.0.1', '-p', port], { input: 'BGREWRITEAOF\nSET key value\n' });
const [calls] = await until('the reply', () => /rename.*\.manifest"[\s\S]*"\+OK/.exec(tracer.output));
const isSynced = /sync\(\d+<[^>]*\/appendonlydir>/.test(calls);
prove(
  !isSynced,
  `the directory was ${isSynced ? '' : 'not '}synced between the manifest's rename and the reply`,
);
