/** A slow recovery is named in every output, and fails the run if the target declares a bound. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { nightly, sample } from '../tiers.ts';

const LOAD =
  './target.mjs --nemesis pause --nemesis-interval 8 -t 8 --rate 4 -c 1 --nodes 1 --op-timeout 0.2';
const FILES = ['out.xml', 'out.md', 'out.json'];
const CELL = {
  targets: './target.mjs',
  workloads: 'unique-ids',
  nemeses: 'pause',
  seeds: 2,
  nodes: 1,
  rate: 4,
  'time-limit': 8,
  'nemesis-interval': 8,
};

/** The node rejects every request for 15 s after it notices that it was paused. */
function userWith(declaration = '') {
  return new InProcessUser({
    'suite.yaml': JSON.stringify({ tests: [CELL] }),
    'target.mjs': `import { valueCodec } from 'faultline';
      export default {
        name: 'sluggish', summary: 'recovers slowly', protocol: valueCodec(), nodeCount: 1, ${declaration}
        program(env) {
          let [id, tickMs, readyMs] = [0, Infinity, -Infinity];
          const tick = () => {
            if (env.monotonic() > tickMs + 150) readyMs = env.monotonic() + 15000;
            tickMs = env.monotonic();
            env.after(100, tick);
          };
          return { onStart: tick, onMessage: (from) => env.send(from, env.monotonic() < readyMs ? 0 : ++id) };
        },
        clients: {
          'unique-ids'(env, node) {
            let done;
            const cold = { type: 'fail', error: 'unavailable', message: 'NOSCRIPT <img>' };
            return {
              invoke(_, callback) { done = callback; env.send(node, 0); },
              onMessage: (_, value) => done(value === 0 ? cold : { type: 'ok', value }),
              close() {},
            };
          },
        },
      };`,
  });
}

it.each(
  sample([`test ${LOAD} -s 1 --recovery 30`, `soak ${LOAD} --seeds 3`, 'suite suite.yaml --night 1'], 2, 1),
)('names the slowest recovery, with a command that fails: %s', async (command) => {
  const user = userWith();
  const { exitCode, stdout, stderr } = await user.run(`${command} --results ${FILES}`);
  expect(exitCode, stdout + stderr).toBe(0);
  expect(stderr).not.toContain('confirming the failure');
  const [xml, markdown, json] = FILES.map((file) => user.read(file));
  const { slowestRecovery: slow, report, page = report } = JSON.parse(json);
  expect(slow).toMatchObject({ part: 'the system', error: 'NOSCRIPT <img>', isLowerBound: false });
  expect(slow.durationMs).toBeGreaterThan(14_000);
  const pages = command.startsWith('soak') ? [] : [readFileSync(page, 'utf8')];
  for (const text of [stdout, xml, markdown, ...pages])
    expect(text).toMatch(
      new RegExp(`slowest recovery that did not count as a failure.*seed ${slow.seed}:.*NOSCRIPT`),
    );
  for (const text of [stdout, xml, markdown]) expect(text).toContain(slow.reproduce);
  for (const text of [xml, markdown, ...pages]) expect(text).not.toContain('<img>');
  const again = await user.run(`${slow.reproduce.replace(/.*?faultline /, '')} --no-report`);
  expect(again).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining('the recovery bound is 10 s'),
  });
});

it('does not excuse a declared bound, and checks the stored run by it', async () => {
  const user = userWith("recoverWithinS: '12s',");
  for (const command of [`soak ${LOAD} --seeds 3`, `test ${LOAD} -s 1 --recovery 60`, 'check latest']) {
    const { exitCode, stdout, stderr } = await user.run(`${command} --no-report`);
    expect(stdout, stderr).toContain('the recovery bound is 12 s');
    expect(exitCode).toBe(1);
  }
});

nightly(() => {
  it('shrinks a missed bound to a run that still misses it', async () => {
    const user = userWith('recoverWithinS: 12,');
    await user.run(`test ${LOAD} -s 1 --no-report`);
    const shrunk = await user.run('shrink latest --json');
    const { stdout } = await user.run(
      `test ${JSON.parse(shrunk.stdout).file} --module ./target.mjs --no-report`,
    );
    expect(stdout, shrunk.stdout).toContain('late-recovery');
  });
});

it('allows what the target declares, and says which bound no seed has tested', async () => {
  const user = userWith('recoverWithinS: 20, failoverWithinS: 3,');
  const { valid, warnings, untestedBounds, slowestRecovery } = JSON.parse(
    (await user.run(`soak ${LOAD} --seeds 3 --json`)).stdout,
  );
  expect([valid, slowestRecovery, untestedBounds]).toEqual([
    true,
    undefined,
    [{ kind: 'failover', withinS: 3, nodes: ['n1'] }],
  ]);
  expect(warnings[0]).toMatch(/^the failover bound of 3 s was not tested/);
});

const SERVER = `roles: { db: { run: node db.js, count: 2 }, api: { run: node api.js, ports: [80] } }
clients: { set: { http: { add: 'POST /{value}', read: GET / } } }
`;
const POD = { metadata: { labels: { app: 'db' } }, spec: { containers: [{ name: 'db', image: 'db:1' }] } };
const MANIFEST = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'db' },
  spec: { selector: { matchLabels: { app: 'db' } }, template: POD },
};

function targetFile(text) {
  return `${new InProcessUser({ 'target.yaml': text, 'db.yaml': JSON.stringify(MANIFEST) }).dir}/target.yaml`;
}

it('reads the bounds of a target file', async () => {
  const bounds = 'recoverWithinS: 1m\nfailoverWithinS: { db: 500ms }';
  expect(await resolveScenario({ target: targetFile(SERVER + bounds), on: 'sim' })).toMatchObject({
    recoverWithinS: 60,
    recoveryS: 65,
    failoverBounds: [{ role: 'db', nodes: ['db-1', 'db-2'], withinS: 0.5 }],
  });
  const { plugin } = await new Catalog().target(targetFile(`manifests: db.yaml\n${bounds}`));
  expect(plugin).toMatchObject({ recoverWithinS: '1m', failoverWithinS: { db: '500ms' } });
});

it.each([
  ['recoverWithinS: 0', /recoverWithinS must be above 0/],
  ['failoverWithinS: { db: soon }', /failoverWithinS.db must be /],
  ['failoverWithinS: [5]', /failoverWithinS must be a time, or times by role/],
  ['failoverWithinS: { dbs: 5 }', /failoverWithinS.*"dbs".*db/],
])('rejects %s', async (line, message) => {
  await expect(resolveScenario({ target: targetFile(SERVER + line), on: 'sim' })).rejects.toThrow(message);
});

it("says which clients a user's own workload can have", async () => {
  const target = targetFile(SERVER.replace('set:', 'tickets:'));
  await expect(resolveScenario({ target })).rejects.toThrow(/"tickets".*your own, needs a client function/);
});
