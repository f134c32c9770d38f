/** Targets with descriptions, from the command line, in the simulator. */
import { describe, expect, it, vi } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { observe } from '../../src/engine/explain/observed-replay.ts';
import { causeOfReplay } from '../../src/engine/explain/replay-cause.ts';
import { NOT_MEASURED } from '../../src/rca/explain.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { nightly, sample } from '../tiers.ts';
import { describedUser, SHORT, storedText } from './described-user.ts';

describe('a target in YAML', () => {
  it.each(sample(['register', 'counter', 'queue', 'set'], 1))('is valid in %s', async (workload) => {
    const { exitCode, stdout, stderr } = await describedUser().run(
      `test target.yaml -w ${workload} ${SHORT}`,
    );
    expect(exitCode, stdout + stderr).toBe(0);
    expect(stdout).toMatch(/info 0/);
  });

  it('waits for a pipeline that is slower than --op-timeout', async () => {
    const { exitCode, stdout, stderr } = await describedUser().run(
      `test target.yaml -w effects --set shipMs=12000 --op-timeout 1 ${SHORT}`,
    );
    expect(exitCode, stdout + stderr).toBe(0);
    expect(stdout).toMatch(/each took effect once.*fail 0, info 0/s);
  });

  it('keeps credentials out of messages and stored runs', async () => {
    const user = describedUser(
      ['environment: { ', "environment: { TOKEN: '{env.SHOP_PASSWORD}', "],
      ['ready: GET /orders\n', ''],
      [
        '    http:\n',
        `    http:
      headers: { authorization: 'Token {session}' }
      setUp:
        { request: POST /login, json: { password: '{env.SHOP_PASSWORD}' }, save: { session: session } }\n`,
      ],
      ['POST /counters/{key}', 'POST /counters/{key}?as={env.SHOP_PASSWORD}'],
    );
    const command = `test target.yaml --set bug=echo ${SHORT.replace(' --no-report', '')}`;
    expect((await user.run(command)).stderr).toContain('needs the environment variable SHOP_PASSWORD');
    vi.stubEnv('SHOP_PASSWORD', 'hunter2 & co');
    const failing = await user.run(command);
    expect(storedText(user)).toContain('cannot serve /counters/0?as=*** for Token ***');
    user.write('target.yaml', user.read('target.yaml').replace('POST /counters/', 'POST /counter/'));
    const misfit = await user.run(command);
    expect(misfit.stderr).toContain('POST /counter/0?as=***');
    expect([failing.stdout, failing.stderr, misfit.stderr, storedText(user)].join()).not.toMatch(
      /hunter2|granted/,
    );
  });

  const failingUser = async () => {
    const user = describedUser();
    expect((await user.run(`test target.yaml --set bug=race ${SHORT}`)).exitCode).toBe(1);
    return user;
  };

  it('keeps credentials out of the traffic that explain shows', async () => {
    const user = describedUser(['POST /counters/{key}', 'POST /counters/{key}?as={env.SHOP_PASSWORD}']);
    vi.stubEnv('SHOP_PASSWORD', 'Zq7-hunter2');
    const catalog = new Catalog();
    const scenario = await resolveScenario(
      { target: `${user.dir}/target.yaml`, on: 'sim', seed: 1 },
      catalog,
    );
    const plan = { version: 1, ops: [{ thread: 0, timeNs: 0.5e9, f: 'add', key: 0, value: 7 }] };
    const smallest = { scenario, plan, failure: { checker: 'counter', type: 'read-too-low' } };
    const replay = await observe(smallest, catalog, { hasActions: true });
    const cause = await causeOfReplay({ smallest, pairs: [] }, replay, NOT_MEASURED, catalog);
    expect(JSON.stringify(cause.steps)).toContain('POST /counters/0?as=***');
    expect(JSON.stringify(cause)).not.toContain('Zq7-');
  });

  it('replays', async () => {
    const { stdout } = await (await failingUser()).run('replay latest');
    expect(stdout).toMatch(/INVALID.*same trace hash/s);
  });

  nightly(() => {
    it('can be shrunk, explained and kept, and run by a soak and a suite', { timeout: 600_000 }, async () => {
      const user = await failingUser();
      expect((await user.run('shrink latest -j 1')).stdout).toMatch(/3 operations/);
      expect((await user.start('explain latest -j 1 --budget 4m')).stdout).toContain('service.mjs');
      const kept = await user.run('keep latest -j 1 --out race.json');
      expect(kept.exitCode, kept.stderr).toBe(0);
      user.write('suite.yaml', 'regressions: [race.json]\n');
      const suite = await user.run('suite suite.yaml -j 1');
      expect(suite.exitCode, suite.stdout + suite.stderr).toBe(1);
      const soak = await user.run('soak target.yaml --on sim --nemesis pause,reset --seeds 4 -t 3 -j 1');
      expect(soak.stdout, soak.stderr).toMatch(/^VALID.*with all workloads/);
    });
  });
});

it('a module can have descriptions, also as a class', async () => {
  const user = describedUser();
  user.write(
    'target.ts',
    `class Target {
      name = 'module';
      nodeCount = 1;
      ports = [8080];
      #script = import.meta.dirname + '/service.mjs';
      #read = { request: 'GET /tags/{next}', result: 'items.name', next: 'cursor' };
      clients = { set: { http: { add: 'PUT /tags/{value}', read: this.#read } } };
      command({ host }) { return { run: ['node', this.#script], environment: { HOST: host, PORT: '8080' } }; }
    }
    export default new Target();`,
  );
  const { exitCode, stdout, stderr } = await user.run(`test ./target.ts ${SHORT}`);
  expect(exitCode, stdout + stderr).toBe(0);
});
