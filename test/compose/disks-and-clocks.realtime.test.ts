/** Disk and clock faults on Compose, as the services themselves observe them. */
import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { connectEngine } from '../../src/deployments/docker/engine.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { User } from '../cli/user.ts';
import { type Gate, gates } from '../deployments/gates.ts';
import { nightly } from '../tiers.ts';
import { CAN_RUN, evidenceOf, IDLE, leftovers, RUN_MS_MAX, start, title } from './compose-user.ts';

/** Logs each new observation. It has dropped its privileges, as many entry points do. */
const OBSERVER = `
  const seen = new Set();
  const log = (text) => seen.has(text) || (seen.add(text), console.log('saw: ' + text));
  const has = (file) => fs.existsSync(file) && fs.statSync(file).size > 0;
  const table = 'x'.repeat(100_000);
  log('start with ' + (['table', 'unsynced'].filter((file) => has(file)).join(' and ') || 'nothing'));
  if (!has('table')) fs.writeFileSync('table', table, { flush: true });
  if (fs.readFileSync('table', 'latin1') !== table) log('corruption');
  fs.fsyncSync(fs.openSync('.'));
  fs.appendFileSync('unsynced', 'x');
  const skewMs = () => Date.now() - performance.now();
  const firstSkewMs = skewMs();
  setInterval(() => {
    if (skewMs() - firstSkewMs > 3e6) log('a wrong time');
    try { fs.appendFileSync('/second/log', 'x'.repeat(2000)); } catch (error) { log(error.code); }
    fs.writeFileSync('/dev/shm/up', '');
  }, 50);`;
const observer = (volume: string) => ({
  image: IDLE.image,
  entrypoint: ['sh', '-c', 'chown 1000 /data /second; exec setpriv --reuid 1000 node -e "$$0"'],
  command: [OBSERVER],
  working_dir: '/data',
  volumes: [`${volume}:/data`, '/second'],
  // A run waits for this at its start and its end, however long Node takes to start. A restart removes it.
  healthcheck: { test: 'test -e /dev/shm/up', interval: '1s', start_period: '60s' },
});
const TEST = 'test compose.yaml --recovery 1 --no-report';

function observations(user: User): string[] {
  return [...user.read('runs/latest/logs/db.log').matchAll(/saw: (.*)/g)].map(([, text]) => text);
}

async function tested(project: object, faults: string, flags = '', ...waits: readonly Gate[]) {
  const user = new User({
    'compose.yaml': JSON.stringify(project),
    'faults.yaml': faults,
    ...gates(...waits),
  });
  const { exitCode, stdout, stderr } = await start(
    user,
    `${TEST} --schedule faults.yaml -t 2 ${flags}`.trim(),
  );
  expect(exitCode, stdout + stderr).toBe(0);
  expect(await leftovers(user)).toEqual([]);
  return { user, stderr };
}

describe.runIf(CAN_RUN)(title('a service'), { timeout: RUN_MS_MAX }, () => {
  it('reads a wrong time, finds its disk full and slow, and loses what it has not synced', async () => {
    const { user, stderr } = await tested(
      { services: { db: observer('data'), api: IDLE }, volumes: { data: null } },
      `
      - { at: 0.1, fault: clock, on: [db], for: 0.3, offset: 3600s }
      - { at: 0.2, fault: disk-full, on: [db], for: 0.3 }
      - { at: 0.6, fault: power, on: [db], for: 0.1 }
      - { at: 0.8, fault: disk-slow, on: [db], for: 0.3, stall: 300ms }
      - { at: 0.9, fault: pause, on: [db], for: 0.1 }`,
      '--test-first-start',
      { after: 'bump-clock', log: 'db', match: /saw: a wrong time/ },
      { after: 'fill-disk', log: 'db', match: /saw: ENOSPC/ },
    );
    expect(observations(user)).toEqual(['start with nothing', 'a wrong time', 'ENOSPC', 'start with table']);
    expect(evidenceOf(user, 'bump-clock')).toEqual([{ wrongTimeReadBy: ['db'] }]);
    expect(evidenceOf(user, 'cut-power')[0].unsyncedBytesLost).toBeGreaterThan(0);
    expect(evidenceOf(user, 'pause')[0].paused).toEqual(['db']);
    expect(stderr).toMatch(/disk faults need a volume .* none in api/);
  });

  nightly(() => {
    it('keeps what its first start has not synced, by default', async () => {
      const project = { services: { db: observer('data') }, volumes: { data: null } };
      const { user } = await tested(project, '- { at: 0.1, fault: power, on: [db], for: 0.1 }', '');
      expect(observations(user)).toEqual(['start with nothing', 'start with table and unsynced']);
    });

    it('keeps the unsynced files of its first start by default', async () => {
      const { user } = await tested(
        { services: { db: observer('data') }, volumes: { data: null } },
        '- { at: 0.1, fault: power, on: [db], for: 0.1 }',
      );
      expect(observations(user)).toEqual(['start with nothing', 'start with table and unsynced']);
    });
  });

  it('gets its own volumes corrupted and wiped, and no other', async () => {
    const engine = await connectEngine();
    const name = `faultline-test-${process.pid}`;
    await engine.createVolume({ Name: name });
    const keeper = 'test -e /kept/file && echo saw: its shared file; yes | head -c 9999999 > /kept/file';
    const db = observer('data');
    db.entrypoint[2] = `${keeper}; ${db.entrypoint[2]}`;
    db.volumes.push('kept:/kept');
    try {
      const { user } = await tested(
        {
          'x-faultline': { survivesLostDisks: true, share: ['kept'] },
          services: { db, a: IDLE, b: IDLE },
          volumes: { data: null, kept: { external: true, name } },
        },
        `
        - { at: 0.1, fault: disk-corrupt, on: [db, flip], for: 0.1, file: ./tab* }
        - { at: 0.3, fault: lost-disk, on: [db], for: 0.1 }`,
      );
      expect(evidenceOf(user, 'corrupt-disk')[0].damaged.db.file).toBe('table');
      expect(evidenceOf(user, 'lose-disk')[0].filesRemoved).toBe(3);
      expect(observations(user).slice(-2)).toEqual(['its shared file', 'start with nothing']);
    } finally {
      await engine.getVolume(name).remove();
    }
  });

  it('gets none of these faults from `all`', async () => {
    const user = new User({ 'compose.yaml': JSON.stringify({ services: { a: IDLE, b: IDLE, c: IDLE } }) });
    const input = { target: `${user.dir}/compose.yaml`, nemeses: ['all'] };
    const { nemeses } = await resolveScenario(input, new Catalog());
    expect(nemeses).toContain('kill');
    expect(nemeses.filter((name) => /disk|power|clock|cpu|memory/.test(name))).toEqual([]);
  });

  nightly(() => {
    it('that allows no such fault is named before the load', async () => {
      const sharing = { ...IDLE, volumes: ['data:/data', './files:/files'] };
      const project = { services: { a: sharing, b: sharing }, volumes: { data: null } };
      const user = new User({ 'compose.yaml': JSON.stringify(project) });
      const { exitCode, stderr } = await start(user, `${TEST} --nemesis disk-full`);
      expect(stderr).toMatch(/no other service mounts, and there is none in a, b/);
      expect([exitCode, await leftovers(user)]).toEqual([254, []]);
    });
  });
});
