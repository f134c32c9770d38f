/** Connections that leave a run appear beside every verdict, and a blocked one excuses what it may cause. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { History } from '../../src/core/history/history.ts';
import { TRAITS } from '../../src/core/verdict/anomaly-traits.ts';
import { withExcuses } from '../../src/run/excuses/excuses.ts';
import { InProcessUser } from './in-process.ts';

const OPTIONS = 'app.json --on ./fake.mjs -t 1 --recovery 0 --nemesis none';

function egressWith(outcome, firstNs = 0) {
  const destination = {
    address: '192.0.2.1',
    port: 80,
    protocol: 'tcp',
    outcome,
    sources: ['db', 'job'],
    firstNs,
    share: 'pg.prod',
  };
  return { destinations: [destination], gaps: [{ subject: 'the pod p', reason: 'it has no agent' }] };
}

/** The deployment reports `egress`, and its only test command ends with `exitCode`. */
function userWith(egress, exitCode, args = []) {
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'db' },
    spec: { containers: [{ name: 'db', args }] },
  };
  const deployment = `export default {
    name: './fake.mjs', capabilities: [], serverCapabilities: [], runsManifests: true, defaultRate: 5,
    available: () => ({ available: true }),
    start({ target, nodes }) {
      target.application.objectsIn('run');
      let nowNs = 0, wake;
      const time = {
        nowNs: () => nowNs,
        wakeAt(atNs, fn) { wake = () => { nowNs = Math.max(nowNs, atNs); fn(); }; },
        async runUntil(done) { while (!done()) wake(); },
      };
      const commands = (f) => (f === 'setup' ? [{ service: 'db', command: 'parallel_driver_a' }] : []);
      const invoke = ({ f, value }, done) => done({ type: 'ok',
        value: f === 'run' ? { ...value, exitCode: ${exitCode} } : { template: 'm', commands: commands(f) } });
      return { nodes, time, view: { nodes }, faults: {}, exits: [], ready() {}, heal() {}, close() {},
        egress: ${JSON.stringify(egress)}, client: () => ({ invoke, close() {} }) };
    },
  };`;
  return new InProcessUser({ 'app.json': JSON.stringify(pod), 'fake.mjs': deployment });
}

it.each([
  ['allowed', 0, 0],
  ['allowed', 1, 1],
  ['blocked', 1, 2],
])('shows what was %s in every output if a command exits with %i', async (outcome, commandCode, expected) => {
  const user = userWith(egressWith(outcome), commandCode);
  const read = (...parts) => readFileSync(path.join(user.dir, ...parts), 'utf8');
  const warnings = new RegExp(
    `pod p are neither.*run ${outcome} a connection from db, job to 192.0.2.1:80`,
    's',
  );
  for (const command of [
    `test ${OPTIONS} --results junit.xml`,
    'check latest --json',
    `soak ${OPTIONS} --seeds 1`,
  ]) {
    const { exitCode, stdout, stderr } = await user.runHere(command);
    expect(exitCode, stdout + stderr).toBe(expected);
    expect(stdout).toMatch(warnings);
  }
  expect(read('junit.xml')).toMatch(warnings);
  expect(read('runs', user.runs()[0], 'report.html')).toMatch(warnings);
  expect(JSON.parse(read('runs', user.runs()[0], 'result.json')).evidence.egress).toEqual(
    egressWith(outcome),
  );
});

it.each([
  ['a later outage', [TRAITS.outage], 'unknown'],
  ['a later error', [TRAITS.error], 'unknown'],
  ['an exit of the blocked node', [{ ...TRAITS.exit, detail: { node: 'db' } }], 'unknown'],
  ['an exit of another node', [{ ...TRAITS.exit, detail: { node: 'api' } }], false],
  ['an earlier outage', [{ ...TRAITS.outage, atNs: 4 }], false],
  ['a wrong result', [TRAITS.inconsistent], false],
  ['a failure that may be an error', [{ ...TRAITS.inconsistent, mayBeError: true }], 'unknown'],
  ['a failed assertion', [TRAITS.assertion], false],
  ['an outage with lost data', [TRAITS.outage, TRAITS.lost], false],
])('weighs %s against a blocked connection', (_, traits, expected) => {
  const anomalies = traits.map((each) => ({ type: 'x', message: '', ops: [], atNs: 6, ...each }));
  const result = { checker: 'c', valid: false, summary: '', anomalies };
  const evidence = { egress: egressWith('blocked', 5) };
  const [{ valid, summary }] = withExcuses([result], { history: new History(), evidence });
  expect([valid, /192.0.2.1:80.* add pg.prod to "share"/.test(summary)]).toEqual([
    expected,
    expected !== false,
  ]);
});

it('rejects a short name of another namespace if no cluster is asked', async () => {
  const user = userWith(undefined, 0, ['postgres://app@db.prod/shop']);
  const { exitCode, stderr } = await user.runHere(`test ${OPTIONS}`);
  expect([exitCode, stderr]).toEqual([254, expect.stringContaining('refers to db.prod')]);
});
