/** The check of a description blames the mapping for its mistakes, and leaves bugs to the real run. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { sample } from '../tiers.ts';
import { describedUser, SHORT, storedText, TARGET } from './described-user.ts';

const MISTAKES = [
  [
    'counter',
    'POST /counters/',
    'POST /counter/',
    /http\.add .*404; check .* the path\s+request +POST \/counter\/0 \{"amount":7\}\s+response +404/,
  ],
  [
    'counter',
    'GET /counters/',
    'GET /counter/',
    /http\.add or http\.read .*returned 0 after this "add", .* expects 7; .* matches "notFound".*request +GET \/counter\/0/s,
  ],
  [
    'counter',
    'result: balance',
    'result: balanse',
    /no field "balanse"; did you mean "balance"\?\s+request +GET \S+\s+response +200 \{"balance":"7"\}/,
  ],
  [
    'set',
    "'GET /tags/{next}', result: 'items[].name', next: cursor",
    "GET /tags, result: 'items[].name'",
    /these 50 look like one page/,
  ],
  ['counter', 'result: balance, ', '', /name the field with "result"/],
  ['counter', ', notFound: 404', '', /add "notFound: 404"/],
  ['counter', 'notFound: 404', 'expect: 404', /only if "balance" appears after the first write/],
  [
    'register',
    "          preconditionFailed: { not: { body: { n: '{expected}' } } }",
    "          query: { was: '{expected}' }\n          conflict: { body: { n: 43 } }",
    /http\.cas .*say with "preconditionFailed"/,
  ],
  ['bank', 'error: no funds', 'error: broke', /http\.transfer .*it succeeded.*the funds do not suffice/],
  [
    'bank',
    "      setUp: { request: 'POST /accounts/{account}', json: { balance: '{balance}' } }\n",
    '',
    /create the accounts in "setUp"/,
  ],
  [
    'bank',
    'POST /accounts/',
    'POST /account/',
    /http\.setUp .*\n {2}request +POST \/account\/0 \{"balance":10\}/,
  ],
  [
    'bank',
    "amount: '{amount}'",
    "amount: 3, note: '{amount}'",
    /returned \{"0":7,"1":13,.* expects \{"0":6,"1":14,[^;]*; if the response to /,
  ],
  ['queue', ', empty: 404', '', /say with "empty"/],
  ['effects', ', ok: 409', '', /409; the workload repeats some operations on purpose/],
  ['effects', 'GET /orders, pattern', 'GET /jobs, pattern', /http\.effects .*404; check the path/],
  ['effects', "pattern: 'order-", "pattern: 'job-", /returned \["order-0","order-1"\] after this "submit"/],
];

describe('a mistake in a description', () => {
  it.each([...MISTAKES.slice(0, 3), ...sample(MISTAKES.slice(3), 2)])(
    'of %s, %s as %s, is named',
    async (workload, old, wrong, message) => {
      const user = describedUser([old, wrong]);
      const { exitCode, stdout, stderr } = await user.run(`test target.yaml -w ${workload} ${SHORT}`);
      expect(readdirSync(`${user.dir}/runs`)).toEqual([]);
      expect(stderr).toMatch(message);
      expect(stderr).toContain('the target probably describes them wrongly');
      // Every run needs its set-up, so "check: false" is no way around a mistake in it.
      const isOfSetUp = stderr.includes('http.setUp does not fit');
      expect(stderr.includes('If your description is right, the system fails'), stderr).toBe(!isOfSetUp);
      expect([exitCode, stdout]).toEqual([254, '']);
    },
  );

  it('of the port is reported with the address', async () => {
    const user = describedUser(['    http:\n', '    http:\n      port: 81\n']);
    const { exitCode, stderr } = await user.run(`test target.yaml ${SHORT}`);
    expect(stderr).toMatch(/ECONNREFUSED [\d.]+:81.*the address or a step of the description/s);
    expect(exitCode).toBe(254);
  });

  it('that only appends to a set is explained by the check, and without it by the witness', async () => {
    const command = `test target.yaml -w set --set bug=insert ${SHORT} --rate 200`.replace('--rate 40', '');
    expect((await describedUser().run(command)).stderr).toMatch(
      /returned \[0,1,0\].*repeats some operations on purpose.*"repeats: false"/,
    );
    const { stdout } = await describedUser(['  set:\n', '  set:\n    check: false\n']).run(command);
    expect(stdout).toMatch(/INVALID.*adds some elements again on purpose.*plain INSERT/s);
  });
});

describe('a broken system is invalid', () => {
  it.each(
    sample(
      [
        ['counter', 'bug=race', [], /✗ counter/],
        ['register', 'bug=cache', [], /nonlinearizable/],
        ['bank', 'bug=overdraft --rate 200', [], /negative/],
        ['effects', 'bug=drop', [], /lost-effect: request #3/],
        [
          'effects',
          'bug=none',
          [["headers: { idempotency-key: '{value|uuid}' }, ", '']],
          /duplicated-effect.*submits some ids again on purpose/s,
        ],
      ],
      2,
      4,
    ),
  )('in %s with %s', async (workload, options, edits, message) => {
    const short = options.includes('--rate') ? SHORT.replace('--rate 40', '') : SHORT;
    const { exitCode, stdout, stderr } = await describedUser(...edits).run(
      `test target.yaml -w ${workload} --set ${options} ${short}`,
    );
    expect(stdout, stderr).toMatch(message);
    expect(exitCode).toBe(1);
  });
});

it.each(['register', 'counter'])(
  'gives no verdict on a simulated %s that starts with data',
  async (workload) => {
    const { exitCode, stderr } = await describedUser().run(
      `test target.yaml -w ${workload} --set bug=old ${SHORT}`,
    );
    expect(stderr).toMatch(
      `must start without data, but clients.${workload}.http.read returned 77 before any write`,
    );
    expect(exitCode).toBe(254);
  },
);

it("says that the simulator hides the host's /tmp, if a node has missed a file there", async () => {
  const hidden = mkdtempSync('/tmp/hidden-');
  onTestFinished(() => rmSync(hidden, { recursive: true }));
  const user = describedUser();
  user.write(
    'service.mjs',
    `import fs from 'node:fs'; fs.existsSync('${hidden}-not'); fs.readdirSync('${hidden}');`,
  );
  const { reasons } = await user.runJson(`test target.yaml ${SHORT}`);
  expect(reasons[0]).toContain(`the simulator hides the host's /tmp, so it lacks ${hidden};`);
});

it('sends no cas if the description has none', async () => {
  const cas = TARGET.slice(TARGET.indexOf('      cas:'), TARGET.indexOf('  set:'));
  const { valid, counts } = await describedUser([cas, '']).runJson(`test target.yaml -w register ${SHORT}`);
  expect([valid, counts.fail]).toEqual([true, 0]);
});

it('stores no credential that a node logs before it exits', async () => {
  const user = describedUser(['environment: { ', "environment: { KEY: '{env.DB_PASS}', "]);
  vi.stubEnv('DB_PASS', 'Zq7s3cr3t/Xw+9k');
  user.write('service.mjs', "console.log('bad directive', process.env.KEY); process.exit(1);");
  const { stdout, stderr } = await user.run(`test target.yaml ${SHORT}`);
  expect(stdout).toContain('bad directive ***');
  expect(stdout + stderr + storedText(user)).not.toContain('Zq7s3cr3t');
  expect((await user.run('explain latest')).stderr).toMatch(/did not start: .*Its logs are in runs\S+logs/s);
});

describe('the check', () => {
  /** Counts the clusters that commands start. */
  async function clusterStarts() {
    const { default: sim } = await import('../../src/deployments/sim.ts');
    const start = vi.spyOn(sim, 'start');
    onTestFinished(() => start.mockRestore());
    return () =>
      start.mock.calls.splice(0).filter(([{ concurrency, runDir }]) => concurrency === 1 && runDir === '')
        .length;
  }

  it('changes neither the data nor the trace of the run', async () => {
    const command = `test target.yaml -w bank ${SHORT}`;
    const checked = await describedUser().runJson(command);
    const unchecked = await describedUser(['  bank:\n', '  bank:\n    check: false\n']).runJson(command);
    expect([checked.valid, checked.traceHash]).toEqual([true, unchecked.traceHash]);
  });

  it('ends quietly if a signal arrives while it waits for the client', async ({ onTestFinished }) => {
    const { default: sim } = await import('../../src/deployments/sim.ts');
    const controller = new AbortController();
    const start = sim.start.bind(sim);
    vi.spyOn(sim, 'start').mockImplementationOnce(async (spec) => {
      const cluster = await start(spec);
      // A signal ends a real client's request, which then has an unknown outcome.
      const invoke = (_, done) => {
        controller.abort();
        done({ type: 'info', message: 'the connection was closed' });
      };
      return Object.assign(cluster, { client: () => ({ invoke, close() {} }) });
    });
    onTestFinished(() => vi.restoreAllMocks());
    const target = `${describedUser().dir}/target.yaml`;
    const catalog = new Catalog();
    const scenario = await resolveScenario({ target, workload: 'bank', on: 'sim', seed: 1 }, catalog);
    const { valid, evidence } = await run({ scenario, catalog, signal: controller.signal });
    expect([valid, evidence.interrupted]).toEqual(['unknown', true]);
  });

  it.each(['counter', 'register', 'set', 'queue', 'effects'])(
    'needs no cluster after a valid run of %s that has tried the description',
    async (workload) => {
      const checks = await clusterStarts();
      const command = `test target.yaml -w ${workload} ${SHORT.replace('--rate 40', '--rate 400')}`;
      expect([(await describedUser().runHere(command)).exitCode, checks()]).toEqual([0, 0]);
    },
  );

  it('stops a long run at the first response that the description does not cover', async () => {
    const user = describedUser(['POST /counters/', 'POST /counter/']);
    const catalog = new Catalog();
    const input = { target: `${user.dir}/target.yaml`, on: 'sim', seed: 1, timeLimitS: 3600 };
    const recorder = { dir: '', op: vi.fn(), log() {} };
    const outcome = run({ scenario: await resolveScenario(input, catalog), catalog, recorder });
    await expect(outcome).rejects.toThrow('does not fit the system');
    expect(recorder.op.mock.calls.length).toBeLessThan(100);
  });

  it('starts the run again if it passes, with the trace that any later command has', async () => {
    const checks = await clusterStarts();
    const user = describedUser();
    const command = `test target.yaml ${SHORT} -w queue --set bug=busy`;
    const results = [];
    for (const expected of [1, 0]) {
      await user.runHere(command);
      expect(checks()).toBe(expected);
      const { traceHash, valid } = JSON.parse(user.read('runs/latest/result.json'));
      results.push([valid, traceHash, user.read('runs/latest/history.jsonl')]);
    }
    expect(results[0]).toEqual([true, expect.any(String), expect.stringContaining('client-error')]);
    expect(results[0]).toEqual(results[1]);
  });

  it('is not skipped if a run that looks invalid is interrupted', async () => {
    const user = describedUser(['GET /counters/', 'GET /counter/']);
    const catalog = new Catalog();
    const scenario = await resolveScenario(
      { target: `${user.dir}/target.yaml`, on: 'sim', seed: 1 },
      catalog,
    );
    const interrupt = new AbortController();
    const recorder = { dir: '', op: ({ index }) => index === 200 && interrupt.abort(), log() {} };
    const outcome = run({ scenario, catalog, recorder, signal: interrupt.signal });
    await expect(outcome).rejects.toThrow('does not fit the system');
  });

  it('runs once for many seeds, and again only after a run that is not valid', async () => {
    const checks = await clusterStarts();
    const user = describedUser();
    const command = `test target.yaml ${SHORT} -w bank --test-count 3`;
    expect([(await user.runHere(command)).exitCode, checks()]).toEqual([0, 1]);
    expect([(await user.runHere(command)).exitCode, checks()]).toEqual([0, 0]);
    user.write('service.mjs', user.read('service.mjs').replace("'GET /accounts'", "'GET /renamed'"));
    expect([(await user.runHere(command)).exitCode, checks()]).toEqual([254, 1]);
  });
});
