/** The commands that search for a failure of a simulated Compose project, and those that follow it. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { tinyArchive } from '../../src/deployments/images/testing/tiny-image.ts';
import { type JsonOutput, User } from '../cli/user.ts';
import { nightly, sample } from '../tiers.ts';
import {
  CAN_SIMULATE,
  IDLE,
  project,
  REDIS,
  SET,
  SHORT,
  useTinyImages,
  withCompose,
} from './simulated-project.ts';

const store = (fsync) => ({
  ...REDIS,
  command: `--appendonly yes --appendfsync ${fsync}`,
  volumes: ['data:/data'],
});
const storeProject = (fsync, rest = {}) =>
  project({ services: { store: store(fsync) }, volumes: { data: null }, options: { clients: SET }, ...rest });

const withOwnArchive = (file) =>
  storeProject('no', {
    files: { 'images.tar': readFileSync(file) },
    options: { clients: SET, images: ['images.tar'] },
  });

/** With real workers, and with real standard streams for `--exec`. */
const inOwnProcess = (user, words) => User.prototype.run.call(user, words);

describe.runIf(CAN_SIMULATE)(withCompose('a failure of a simulated project'), () => {
  let user: User;
  let failed: JsonOutput;
  let firstFault: { atMs: number };

  beforeAll(async () => {
    user = withOwnArchive(await useTinyImages());
    failed = await user.runJson(
      `test compose.yaml ${SHORT} --nemesis power --nemesis-interval 0.3 --rate 20`,
    );
    expect(failed.valid).toBe(false);
    [firstFault] = JSON.parse(user.read('runs', path.basename(failed.run), 'result.json')).faults;
  });

  it.each(
    sample(
      [
        ['always', true],
        ['no', false],
      ],
      1,
      1,
    ),
  )('is found by existing tests only if it outlasts the fault: appendfsync %s', async (fsync, valid) => {
    // The tests fail for good once the store has lost an increment.
    const script =
      'n=$$(redis-cli -h store incr n) && : >>/n && read m </n; [ "$$n" -gt "$${m:-0}" ] && echo $$n >/n ' +
      '|| { [ -z "$$n" ] || echo 999999 >/n; exit 1; }';
    const tested = storeProject(fsync, {
      services: { store: store(fsync), web: IDLE },
      options: { tests: { web: script } },
    });
    const faults = '--nemesis power --nemesis-targets store --nemesis-interval 0.3 --rate 10 --no-report';
    const result = await tested.runJson(`test compose.yaml ${SHORT} ${faults}`);
    expect(result.valid, JSON.stringify(result.reasons)).toBe(valid);
  });

  it('shows its volume at a past moment', async () => {
    const { exitCode, stderr } = await user.run(
      `debug ${failed.run} --at ${firstFault.atMs - 1}ms --disk disks`,
    );
    expect([exitCode, stderr]).toEqual([0, expect.any(String)]);
    expect(user.read('disks/store/data/appendonlydir/appendonly.aof.1.incr.aof')).toContain('SADD');
  });

  it('names an image that has changed, in a replay', async () => {
    expect(await user.runJson(`replay ${failed.run}`)).toMatchObject({
      valid: false,
      comparison: { sameTrace: true },
    });
    const config = { Entrypoint: ['redis-server', '--protected-mode', 'no', '--dir', '/data'] };
    const programs = ['sh', 'redis-server', 'redis-cli'];
    const changed = withOwnArchive(await tinyArchive({ tags: ['store:latest'], programs, config }));
    const { stdout } = await changed.run(`replay ${path.resolve(user.dir, failed.run)}`);
    expect(stdout).toMatch(/the image of store/);
  });

  nightly(() => {
    const exec = (atMs, command) =>
      inOwnProcess(user, `debug ${failed.run} --at ${atMs}ms --exec store -- ${command}`);

    it('runs a command in a container', async () => {
      const { exitCode, stdout } = await exec(firstFault.atMs - 1, 'redis-cli scard s');
      expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/^[1-9]\d*$/)]);
    });

    it('runs a command on the files of a container that is down', async () => {
      const { exitCode, stdout } = await exec(
        firstFault.atMs + 1,
        'cat appendonlydir/appendonly.aof.manifest',
      );
      expect([exitCode, stdout]).toEqual([0, expect.stringContaining('incr.aof')]);
    });

    it('reports a program that the image lacks, although this host has it', async () => {
      const { exitCode, stderr } = await exec(firstFault.atMs - 1, 'ls');
      expect([exitCode, stderr]).toEqual([
        127,
        expect.stringMatching(/"ls": executable file not found in \$PATH$/),
      ]);
    });

    it('is explained, and kept as a regression that passes after the fix', async () => {
      // On a slow machine, the budget of `explain` ends before there is a shrunk run.
      await user.run(`shrink ${failed.run} --budget 1h -j 1 --no-report`);
      const explained = await inOwnProcess(user, `explain ${failed.run} --budget 20 -j 1 --json`);
      const { conclusion } = JSON.parse(explained.stdout);
      expect(conclusion.join(' ')).toMatch(/store lost power/);
      expect(await user.runJson(`test ${failed.run}/shrunk.json`)).toMatchObject({ valid: false });
      expect((await user.run(`keep ${failed.run}/shrunk.json --out kept/lost.json`)).exitCode).toBe(0);
      expect((await user.run('test kept/lost.json')).exitCode).toBe(1);
      user.write('compose.yaml', user.read('compose.yaml').replace('appendfsync no', 'appendfsync always'));
      expect((await inOwnProcess(user, 'test kept/lost.json')).exitCode).toBe(0);
    }, 900_000);

    it('is found by a soak with two workers', async () => {
      const soak = 'soak compose.yaml --on sim --nemesis power --nemesis-interval 0.3 -t 1 --seeds 4 -j 2';
      const { exitCode, stdout } = await inOwnProcess(storeProject('no'), soak);
      expect([exitCode, stdout]).toEqual([1, expect.stringMatching(/replayed +same trace hash/)]);
    }, 900_000);

    it('is found by a suite', async () => {
      const tests = [
        {
          targets: './compose.yaml',
          on: 'sim',
          nemeses: ['power'],
          workloads: ['set'],
          seeds: 3,
          rate: 20,
          recovery: 1,
          'time-limit': 1,
          'nemesis-interval': 0.3,
        },
      ];
      const files = { 'suite.yaml': JSON.stringify({ name: 'chaos', tests }) };
      const { exitCode, stdout, stderr } = await inOwnProcess(
        storeProject('no', { files }),
        'suite suite.yaml -j 1',
      );
      expect([exitCode, stdout], stderr).toEqual([1, expect.stringMatching(/lacks element/)]);
    }, 900_000);

    it('is found by a soak of test commands', async () => {
      const commands = {
        first_write: 'redis-cli -h store set k v',
        parallel_driver_read: 'sleep 0.2; v=$(redis-cli -h store get k) || exit 0; [ -n "$v" ]',
      };
      const soak =
        'soak compose.yaml --on sim --workload test-commands --nemesis power -t 3 ' +
        '--nemesis-interval 0.5 --recovery 2 --seeds 3 -j 1';
      const [lossy, safe] = [
        await storeProject('no', { commands, options: {} }).run(soak),
        await storeProject('always', { commands, options: {} }).run(soak),
      ];
      expect(lossy).toMatchObject({
        exitCode: 1,
        stdout: expect.stringMatching(/parallel_driver_read/),
      });
      expect([safe.exitCode, safe.stdout]).toEqual([0, expect.stringMatching(/3 valid/)]);
    }, 900_000);

    it('is not found in a sound project without clients or commands', async () => {
      const plain = project({ services: { store: store('always'), idle: IDLE }, volumes: { data: null } });
      const { exitCode, stdout } = await plain.run('soak compose.yaml --on sim --seeds 4 -j 1');
      // A seed with step faults is not counted, because these services send each other nothing.
      expect([exitCode, stdout]).toEqual([0, expect.stringMatching(/^VALID.*: 4 seeds, [34] valid/)]);
    }, 900_000);
  });
});
