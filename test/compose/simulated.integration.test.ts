/** Compose projects in the simulator, from an archive. Reading the file needs Compose, but no engine. */
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { COMMAND_RESULTS, COMMANDS } from '../deployments/own-nemesis.ts';
import { nightly, sample } from '../tiers.ts';
import {
  CAN_SIMULATE,
  IDLE,
  PREPARED,
  project,
  REDIS,
  SET,
  SHORT,
  shell,
  stored,
  useTinyImages,
  withCompose,
} from './simulated-project.ts';

describe.runIf(CAN_SIMULATE)(withCompose('a simulated project'), () => {
  beforeAll(useTinyImages);

  // In CI, simulated-failures finds and replays this loss.
  nightly(() => {
    it('loses what its store does not sync, and replays that with and without the cache', async () => {
      const store = (fsync) => ({
        ...REDIS,
        command: `--appendonly yes --appendfsync ${fsync}`,
        expose: [6379],
      });
      const run = `test compose.yaml ${SHORT} --nemesis power --nemesis-interval 0.3 --rate 20`;
      const safe = project({ services: { store: store('always') }, options: { clients: SET } });
      expect(await safe.runJson(run)).toMatchObject({ valid: true });
      const lossy = project({ services: { store: store('no') }, options: { clients: SET } });
      const first = await lossy.runJson(run);
      expect([first.valid, first.reasons[0]]).toEqual([false, expect.stringMatching(/lacks element/)]);
      const { fingerprint } = JSON.parse(stored(lossy, first.run, 'result.json'));
      expect(fingerprint.files).toEqual([
        { path: 'the command and variables of store', sha256: expect.stringMatching(/^\w{64}$/) },
        { path: 'the image of store', sha256: expect.stringMatching(/^\w{64}$/) },
      ]);
      expect((await lossy.runJson(run)).traceHash).toBe(first.traceHash);
    });
  });

  it('runs the commands of a nemesis in a container, unless that is down', async () => {
    const user = project({ services: { store: { ...REDIS, expose: [6379] } }, options: { clients: SET } });
    const { run } = await user.runJson(
      `test compose.yaml ${SHORT} --rate 5 --nemesis ${COMMANDS} --no-report`,
    );
    const history = stored(user, run, 'history.jsonl').trim().split('\n').map(JSON.parse);
    const { evidence } = history.findLast(({ f }) => f === 'inject').value.effect;
    expect(evidence).toMatchObject({ ...COMMAND_RESULTS, down: { exitCode: null } });
  });

  it('runs pre_start steps in order, and gives a tmpfs its owner and mode', async () => {
    const user = project({
      services: { app: PREPARED },
      volumes: { out: {} },
      commands: { 'parallel_driver_idle.sh': 'sleep 0.1' },
    });
    expect(await user.runJson(`test compose.yaml ${SHORT}`)).toMatchObject({ valid: true, reasons: [] });
  });

  it('starts in order, with the users, files, names and variables of the file', async () => {
    const user = project({
      services: {
        store: { ...REDIS, networks: { default: { aliases: ['cache'] } } },
        migrate: {
          ...shell(
            '[ -e /tried ] || { : >/tried; exit 1; }; redis-cli -h cache set schema 7; echo a >/out/a',
          ),
          volumes: ['out:/out'],
          restart: 'on-failure',
          depends_on: { store: { condition: 'service_healthy' } },
        },
        tester: {
          user: 'app',
          environment: { PRICE: '5$$' },
          secrets: ['token'],
          volumes: ['out:/out', './settings:/settings'],
          depends_on: { migrate: { condition: 'service_completed_successfully' } },
        },
      },
      volumes: { out: null },
      secrets: { token: { file: './token' } },
      files: { token: 'secret', 'settings/a': 'mine' },
      commands: {
        singleton_driver_look:
          'echo changed >/settings/a; echo "$(id -un) $HOME $PRICE $FROM_IMAGE $(redis-cli -h store get schema)" ' +
          '$(cat /out/a /run/secrets/token)',
      },
    });
    const { valid, run } = await user.runJson(`test compose.yaml ${SHORT} --nemesis none`);
    expect(valid).toBe(true);
    expect(stored(user, run, 'logs', 'tester.log')).toContain('app /srv/app 5$ 1 7 a secret');
    expect(user.read('settings/a')).toBe('mine');
  });

  it('reports an assertion whose writer has redirected its output, and spares the tester', async () => {
    const assertion = {
      message: 'it holds',
      assert_type: 'always',
      must_hit: true,
      hit: true,
      condition: false,
    };
    const line = JSON.stringify({ antithesis_assert: assertion });
    const user = project({
      services: { idle: IDLE },
      commands: { parallel_driver_a: `printf half; x=$(echo '${line}' >"$ANTITHESIS_SDK_LOCAL_OUTPUT")` },
    });
    const { exitCode, stdout } = await user.run(
      `test compose.yaml ${SHORT} --nemesis kill --nemesis-interval 0.2`,
    );
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(/✗ always "it holds"/);
    expect(stdout).toMatch(/took effect; on idle;/);
  });

  it.each(
    sample(
      [
        [
          { app: shell('echo no config; exit 3') },
          /service app exited: exit code 3; last log lines: no config/,
        ],
        [{ app: { image: 'tiny', command: 'missing' } }, /missing.*not found.*127|127.*missing.*not found/],
        [
          {
            job: shell('echo bad SQL; exit 1'),
            app: { ...IDLE, depends_on: { job: { condition: 'service_completed_successfully' } } },
          },
          /the job "job" failed: exit code 1; last log lines: bad SQL/,
        ],
        [
          { app: { ...IDLE, healthcheck: { test: 'echo cold; exit 1' } } },
          /within 1 s \(--start-timeout\): fails its health check \(exit code 1: cold\)/,
        ],
      ],
      2,
    ),
  )('is unknown if it does not start: %j', async (services, reason) => {
    const { valid, reasons } = await project({ services }).runJson(
      `test compose.yaml ${SHORT} --start-timeout 1`,
    );
    expect([valid, reasons[0]]).toEqual(['unknown', expect.stringMatching(reason)]);
  });

  it.each([
    [
      { ...IDLE, privileged: true, pid: 'host' },
      /"app" is privileged \("privileged"\); service "app" has "pid: host"/,
    ],
    [{ ...IDLE, user: 'nobody' }, /service "app" runs as the user "nobody", which its \/etc\/passwd lacks/],
    [{ image: 'other' }, /cannot get the images other: .*; the archives have only .*tiny/],
  ])('is rejected with the cause: %j', async (app, reason) => {
    const { exitCode, stderr } = await project({ services: { app } }).run(`test compose.yaml ${SHORT}`);
    expect([exitCode, stderr]).toEqual([254, expect.stringMatching(reason)]);
  });

  it('probes the ports of a service beside test commands', async () => {
    const user = project({
      services: { store: { ...shell('redis-server --protected-mode no; sleep infinity'), ports: ['6379'] } },
      commands: { singleton_driver_stop: 'redis-cli -h store shutdown nosave' },
    });
    const { valid, reasons } = await user.runJson(`test compose.yaml ${SHORT} --start-timeout 2`);
    expect([valid, reasons[0]]).toEqual([
      false,
      expect.stringMatching(/store no longer listens on port 6379/),
    ]);
  });

  it('upgrades a service after its migration, and keeps its volume', async () => {
    const app = (version) => ({
      ...shell(
        `trap 'exit 0' INT; echo ${version} >>/data/log; echo $(cat /data/log); sleep infinity & wait`,
      ),
      volumes: ['data:/data'],
      stop_signal: 'SIGINT',
      healthcheck: { test: 'true' },
      depends_on: { migrate: { condition: 'service_completed_successfully' } },
    });
    const migrate = (version) => ({ ...shell(`echo ${version} >>/data/log`), volumes: ['data:/data'] });
    const user = project({
      services: { app: app('v1'), migrate: migrate('m1') },
      volumes: { data: null },
      options: { upgrade: 'next.yaml' },
      files: { 'next.yaml': JSON.stringify({ services: { app: app('v2'), migrate: migrate('m2') } }) },
    });
    const { valid, run } = await user.runJson(
      `test compose.yaml ${SHORT} --nemesis upgrade --nemesis-interval 0.2`,
    );
    expect(valid).toBe(true);
    expect(stored(user, run, 'logs', 'app.log')).toContain('m1 v1 m2 v2');
  });

  nightly(() => {
    it.each([
      // It opens its port before it handles its stop signal.
      ["sleep 0.9; trap 'exit 0' TERM", false],
      ['true', true],
    ])('says so if a first start is not cached: %s', async (handler, isNoted) => {
      const script = `redis-server --protected-mode no & ${handler}; wait`;
      const user = project({ services: { store: { ...REDIS, entrypoint: ['sh', '-c', script] } } });
      const { stderr } = await user.run(`test compose.yaml ${SHORT} --nemesis none`);
      expect(/first start of store is not cached.*did not stop within its grace/.test(stderr)).toBe(isNoted);
    });

    it('runs a service whose stop cannot be simulated, without caching its first start', async () => {
      vi.stubEnv('FAULTLINE_HANG_TIMEOUT', '3');
      onTestFinished(() => void vi.stubEnv('FAULTLINE_HANG_TIMEOUT', undefined));
      // The loop computes, and so is no spin loop, which the simulator would let yield.
      const loop = 'while :; do i=$$((i + 1)); done';
      const script = `trap '${loop}' TERM; redis-server --protected-mode no & wait`;
      const user = project({ services: { store: { ...REDIS, entrypoint: ['sh', '-c', script] } } });
      const { exitCode, stderr } = await user.run(
        `test compose.yaml ${SHORT} --nemesis kill --nemesis-interval 0.2`,
      );
      expect(stderr).toMatch(/not cached.*after its stop signal, sh in service store cannot be simulated/);
      expect(exitCode).toBe(0);
    });

    it('finds a service that cannot start a second time, although first starts are cached', async () => {
      const script = '[ -e made ] && exit 1; : >made; exec redis-server --protected-mode no';
      const user = project({ services: { store: { ...REDIS, entrypoint: ['sh', '-c', script] } } });
      const { valid, reasons } = await user.runJson(
        `test compose.yaml ${SHORT} --nemesis kill --nemesis-interval 0.2`,
      );
      expect([valid, reasons[0]]).toEqual([false, expect.stringMatching(/store exited/)]);
    });
  });
});
