/**
 * Usage, as root: keeper.mjs DIRECTORY FIRST_ID
 *
 * Runs DIRECTORY/node.sh as the root of new namespaces, who is the unprivileged user FIRST_ID of the host,
 * and forwards a loopback port to its API server. It prints the port. When its standard input ends, it kills
 * the cluster and removes the directory, so a test that is killed leaves nothing behind either.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { forward } from './forward.mjs';

const [directory, firstId] = [process.argv[2], Number(process.argv[3])];
const MAPPED_IDS = 65536;
/** The files that the owner of a delegated cgroup may write. */
const DELEGATED = ['.', 'cgroup.procs', 'cgroup.threads', 'cgroup.subtree_control'];

const mounts = fs.readFileSync('/proc/mounts', 'utf8').split('\n');
const unified = mounts.map((line) => line.split(' ')).find(([, , type]) => type === 'cgroup2')[1];
const group = path.join(unified, path.basename(directory));

/** The first shell joins the cgroup. The second one waits in its user namespace until the ids are mapped. */
const CONFINED = [
  ...['-c', 'echo $$ > "$0/cgroup.procs" && exec "$@"', group],
  ...['unshare', '--user', '--keep-caps', 'sh', '-c', 'echo >&3 && read -r _ && exec "$@" 3>&-', 'sh'],
  ...['setpriv', '--reuid=0', '--regid=0', '--clear-groups', '--inh-caps=-all'],
  ...['unshare', '--net', '--mount', '--pid', '--ipc', '--uts', '--cgroup', '--fork', '--mount-proc'],
  ...['bash', 'node.sh'],
];

async function startNode() {
  fs.mkdirSync(group);
  for (const name of DELEGATED) fs.chownSync(path.join(group, name), firstId, firstId);
  const node = spawn('sh', CONFINED, { cwd: directory, stdio: ['pipe', 2, 2, 'pipe'] });
  await Promise.race([once(node.stdio[3], 'data'), once(node, 'exit')]);
  for (const map of ['uid_map', 'gid_map'])
    fs.writeFileSync(`/proc/${node.pid}/${map}`, `0 ${firstId} ${MAPPED_IDS}`);
  node.stdin.write('\n');
}

function removeGroup(parent) {
  for (const entry of fs.readdirSync(parent, { withFileTypes: true }))
    if (entry.isDirectory()) removeGroup(path.join(parent, entry.name));
  fs.rmdirSync(parent);
}

/** The cluster's mounts and interfaces end with its last process. */
async function removeAll() {
  if (fs.existsSync(group)) {
    fs.writeFileSync(path.join(group, 'cgroup.kill'), '1');
    while (fs.readFileSync(path.join(group, 'cgroup.events'), 'utf8').includes('populated 1'))
      await sleep(50);
    removeGroup(group);
  }
  fs.rmSync(directory, { recursive: true, force: true });
}

const released = Promise.race([
  once(process.stdin.resume(), 'close'),
  ...['SIGTERM', 'SIGINT', 'SIGHUP'].map((signal) => new Promise((done) => process.on(signal, done))),
]);
// The reader of the port may be gone already.
process.stdout.on('error', () => {});

try {
  await startNode();
  const server = await forward({ host: '127.0.0.1', port: 0 }, { path: path.join(directory, 'api.sock') });
  console.log(server.address().port);
} catch (error) {
  console.error(error);
  console.log('failed');
}
// The logs of a cluster that did not start stay until the test has read them.
await released;
await removeAll();
process.exit();
