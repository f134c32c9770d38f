/** Which requests and nodes the step faults select. */
import { expect, it } from 'vitest';
import nemesis from '../../nemeses/step.ts';
import { nextOp } from '../../src/core/generators/ask.ts';
import { SimStepFaults } from '../../src/deployments/sim/faults/step-faults.ts';
import {
  mysqlPacket,
  postgresPacket,
  redisCommand,
  STARTUP,
  TRAFFIC,
} from '../../src/protocols/testing/traffic.ts';
import { Network } from '../../src/sim/kernel/net/stack.ts';
import { SimWorld } from '../../src/sim/world.ts';

const postgres = (...all) => [`>${STARTUP}`, ...all.map((sql) => `>${postgresPacket('Q', `${sql}\0`)}`)];
const mysql = (...all) => [
  ...TRAFFIC.mysql.slice(0, 3),
  ...all.map((sql) => `>${mysqlPacket(0, `\x03${sql}`)}`),
];

/** Arms a fault, and returns the positions of the writes that it hits, counted from the end. */
function aim(step, writes, node = 'api') {
  const world = new SimWorld({ seed: 1, nodes: ['db', 'api'] });
  const { machine } = world.spawn(world.machine('api'));
  const faults = new SimStepFaults(world, new Network(world), () => {});
  const hits = [];
  const client = { crossesNetwork: true, isActiveOpen: true, machine, release() {} };
  const server = { crossesNetwork: true, peer: client };
  faults.arm({ action: 'hold', nodes: [node], step, at: 'request', times: 9 });
  for (const [i, write] of writes.entries()) {
    client.hold = () => hits.push(i - writes.length);
    faults.watcher.onWrite(write[0] === '>' ? client : server, Buffer.from(write.slice(1), 'latin1'));
  }
  return { hits, steps: faults.watcher.steps, reason: faults.heal().evidence.byFault[0].evidence.reason };
}

/** The values of the nemesis's first operations. */
function generated(count, nodes, steps, options) {
  const cluster = { nodes: nodes.map((id) => ({ id })), steps };
  const random = new SimWorld({ seed: 1, nodes: [] }).noise('nemesis');
  let generator = nemesis.generator({ intervalMs: 5000, targets: ['hold-step'], ...options });
  return Array.from({ length: count }, (_, i) => {
    const [op, next] = nextOp(generator, { cluster, random, timeNs: i * 10e9, someFree: () => -1 });
    generator = next;
    return op.value;
  });
}

it.each([
  ['/* don?', postgres('DELETE FROM a', "/* don't wait */ DELETE FROM a")],
  ['UPDATE a SET b = E?', postgres('SELECT 1', "UPDATE a SET b = E'x'")],
  ['UPDATE a SET b = "paid"', mysql('UPDATE a SET b = "new"', 'UPDATE a SET b = "paid"')],
  ['# refund DELETE FROM a', mysql('DELETE FROM a', '# refund\nDELETE FROM a')],
  ['COMMIT after update later', mysql('BEGIN', '# update later\nDELETE FROM a', 'COMMIT')],
  ['EVAL paid', ['new', 'paid'].map((value) => `>${redisCommand('EVAL', 'return 1', '0', value)}`)],
])('the name %s of release 0.3.0 hits the same request, in a plan and in a schedule', (step, writes) => {
  const { hits, steps } = aim(step, writes);
  expect(hits).toEqual([-1]);
  for (const value of generated(8, ['db', 'api'], steps, { parameters: { step }, isScheduled: true }))
    expect(value).toMatchObject({ nodes: ['api'], step });
});

it('ignores the case of a name, unless a step has that exact name', () => {
  const { hits, steps } = aim('commit', postgres('BEGIN', 'COMMIT'));
  expect(hits).toEqual([-1]);
  expect(generated(1, ['db', 'api'], steps, { parameters: { step: 'commit' } })[0].step).toBe('COMMIT');
  expect(aim('commit', postgres('commit', 'COMMIT')).hits).toEqual([-2]);
});

it('says what a fault that missed could have hit', () => {
  expect(aim('COMIT', postgres('COMMIT')).reason).toMatch(/the steps so far were "COMMIT", "startup"$/);
  expect(aim('COMMIT', postgres('COMMIT'), 'db').reason).toMatch(/occurred only on api$/);
  expect(aim('*', postgres('COMMIT'), 'db').reason).toMatch(
    /steps occurred only on api, .* sends the request/,
  );
});

it.each(['api-1 api-2 worker-1 worker-2 cron', 'z y x w v', 'n1 n2 n3 n4 n5'])(
  'rounds of long delays spare the replicas in turn, among the nodes %s',
  (names) => {
    const nodes = names.split(' ');
    const steps = ['INSERT', 'SELECT', 'BEGIN POLL', 'BEGIN POLL UPDATE', 'BEGIN DELETE'].flatMap((sent, i) =>
      sent.split(' ').map((name) => ({ node: nodes[i], name, isFromClient: false, hasEffect: true })),
    );
    const values = generated(30, nodes, steps, { clientNodes: nodes.slice(0, 2) });
    const spared = (round) =>
      nodes.flatMap((node, i) => (round.some((each) => each.nodes[0] === node) ? [] : i));
    expect(spared(values.slice(0, 15))).toEqual([0, 2]);
    expect(spared(values.slice(15))).toEqual([1, 3]);
  },
);

it('spends few faults on any number of steps that have not recurred', () => {
  const own = { node: 'api', isFromClient: false, hasEffect: true };
  const transient = Array.from({ length: 150 }, (_, i) => ({ ...own, name: `GET /${i}`, isTransient: true }));
  const steps = [{ ...own, name: 'COMMIT' }, ...transient];
  const aims = generated(150, ['api'], steps, { intervalMs: 500 }).flatMap(({ step }) => step ?? []);
  const commits = aims.filter((step) => step === 'COMMIT').length;
  expect(commits).toBeGreaterThan(0.65 * aims.length);
  expect(commits).toBeLessThan(aims.length);
});

it('still hits the one savepoint that a stored fault names', () => {
  const writes = postgres('SAVEPOINT trx11', 'SAVEPOINT trx12');
  expect(aim('SAVEPOINT trx12', writes)).toMatchObject({ hits: [-1], steps: [{ name: 'SAVEPOINT ?' }] });
});

it.each([
  [0, 0, 0.25],
  [1, 0.8, 1],
])(
  'if faults affect %i messages of single steps of a pattern, gives those %d to %d of all',
  (count, min, max) => {
    const own = { node: 'api', isFromClient: false, hasEffect: true };
    const pattern = 'EXECUTE {name}';
    const single = Array.from({ length: 50 }, (_, i) => ({ ...own, name: `EXECUTE s${i}`, pattern }));
    const cluster = { nodes: [{ id: 'api' }], steps: [...single, { ...own, name: pattern }] };
    const random = new SimWorld({ seed: 1, nodes: [] }).noise('nemesis');
    let generator = nemesis.generator({ intervalMs: 500, targets: [] });
    const aims = [];
    for (let i = 0; i < 300; i++) {
      const context = { cluster, random, timeNs: i * 10e9, someFree: () => -1 };
      const [{ f, value }, next] = nextOp(generator, context);
      if (f !== 'stop-steps') aims.push(value.step);
      const byFault = aims.slice(-14).map((step) => ({ count: step === pattern ? 1 : count }));
      const op = { f, process: 'nemesis', type: 'info', value: { effect: { evidence: { byFault } } } };
      generator = next.update(context, { op });
    }
    const ratio = aims.filter((step) => step !== pattern).length / aims.length;
    expect(ratio).toBeGreaterThanOrEqual(min);
    expect(ratio).toBeLessThanOrEqual(max);
  },
);
