/** Corrupt and lost disks, and CPU and memory limits, for a user's own server. */
import { chmodSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import docker from '../../src/deployments/docker.ts';
import netns from '../../src/deployments/netns.ts';
import { User } from '../cli/user.ts';
import { evidenceOf, RUN_MS_MAX, start } from '../compose/compose-user.ts';
import { type Gate, gates, LONG_BOUND } from '../deployments/gates.ts';
import { nightly } from '../tiers.ts';
import { titled } from '../titled.ts';
import { tutorial } from './tutorial.ts';

const CONTENT = 'x'.repeat(100_000);
/** Beside the tutorial's server, two workers that exit unless `prepare` has left them an intact file. */
const TARGET = tutorial.target().replace(
  /nodeCount: 1,.*?(?=clients:)/s,
  `install: { from: import.meta.dirname },
  survivesLostDisks: true,
  clientRole: 'api',
  roles: {
    api: {
      ports: [PORT],
      command: ({ host, installFolder }) => ({
        run: ['node', installFolder + '/server.mjs', host, String(PORT)],
      }),
    },
    worker: {
      count: 2,
      ports: [9000],
      command: ({ installFolder }) => ({
        files: { config: 'y'.repeat(100_000) },
        prepare: [['cp', installFolder + '/outside', 'table'], ['ln', '-s', installFolder, 'link']],
        run: ['node', installFolder + '/worker.mjs'],
      }),
    },
  },`,
);
const WORKER = `import fs from 'node:fs';
  import net from 'node:net';
  if (!/^x{100000}$/.test(fs.readFileSync('table', 'latin1'))) throw new Error('bad checksum');
  if (fs.statSync(process.env.ANTITHESIS_OUTPUT_DIR).dev !== fs.statSync('.').dev)
    console.log('separate disks');
  net.createServer((socket) => socket.destroy()).listen(9000);
  ${readFileSync(new URL('../fixtures/resource-user.mjs', import.meta.url), 'utf8')}`;

const DISK_FAULTS = `
  - { at: 0.1, fault: disk-corrupt, on: [worker-1, flip], for: 0.1 }
  - { at: 0.3, fault: lost-disk, on: [worker-1], for: 0.1 }`;
const DISK_GATES: readonly Gate[] = [{ before: 'repair-disk', log: 'worker-1', match: /"exited"/ }];

const LIMITS = `
  - { at: 0.5, fault: cpu, on: [worker-1], for: 0.2, cpus: 0.02 }
  - { at: 0.6, fault: memory, on: [worker-2], for: 0.2, limit: 6MiB }`;
const LIMIT_GATES: readonly Gate[] = [
  { before: 'unthrottle-cpu', log: 'worker-1', match: /computed/, times: 5, isNew: true },
  { before: 'unlimit-memory', log: 'worker-2', match: /"exited"/ },
];

async function tested(on: string, faults: string, waits: readonly Gate[]): Promise<User> {
  const user = new User({
    'target.ts': TARGET,
    'server.mjs': tutorial.inMemory(),
    'worker.mjs': WORKER,
    outside: CONTENT,
    'faults.yaml': faults,
    ...gates(...waits),
  });
  // In a container, the server is not root.
  chmodSync(user.dir, 0o755);
  const load = `-t 3 --rate 50 --recovery 1 ${LONG_BOUND}`;
  const words = `test ./target.ts --on ${on} --schedule faults.yaml ${load} --no-report`;
  const { exitCode, stdout, stderr } = await start(user, words);
  expect(exitCode, stdout + stderr).toBe(0);
  return user;
}

function expectOnlyOwnDataLost(user: User): void {
  expect(evidenceOf(user, 'corrupt-disk')[0].damaged['worker-1'].file).toBe('table');
  expect(evidenceOf(user, 'repair-disk')[0].endedThemselves['worker-1']).toContain('bad checksum');
  expect(evidenceOf(user, 'lose-disk')[0].filesRemoved).toBe(1);
  expect(readFileSync(path.join(user.dir, 'outside'), 'utf8')).toBe(CONTENT);
}

const [noEngine, noNetns] = [(await docker.available()).reason, (await netns.available()).reason];

describe.skipIf(noEngine)(titled('a server on docker', noEngine), { timeout: RUN_MS_MAX }, () => {
  it('loses only its own data and is prepared again, is throttled, and restarts after an OOM kill', async () => {
    const user = await tested('docker', DISK_FAULTS + LIMITS, [...DISK_GATES, ...LIMIT_GATES]);
    expectOnlyOwnDataLost(user);
    expect(evidenceOf(user, 'unthrottle-cpu')[0].throttledPeriods).toBeGreaterThan(0);
    const [{ oomKills, endedThemselves }] = evidenceOf(user, 'unlimit-memory');
    expect(oomKills).toBeGreaterThan(0);
    expect(endedThemselves['worker-2']).toContain('SIGKILL');
  });
});

nightly(() => {
  describe.skipIf(noNetns)(titled('a server on netns', noNetns), { timeout: RUN_MS_MAX }, () => {
    it('loses only its own data, and is prepared again', async () => {
      expectOnlyOwnDataLost(await tested('netns', DISK_FAULTS, DISK_GATES));
    });

    it('keeps its assertions outside the disk that fills up', async () => {
      const user = await tested('netns', '- { at: 0.1, fault: disk-full, on: [worker-1], for: 0.1 }', []);
      expect(user.read('runs/latest/logs/worker-1.log')).toContain('separate disks');
    });
  });
});
