/** The life cycle of simulated servers, and the recovery bound under the simulated kernel's TCP backoff. */
import { describe, expect, it } from 'vitest';
import { availability } from '../../checkers/availability/index.ts';
import { planOfRun } from '../../src/run/plan-of-run.ts';
import { fault, lifeCycleTests, runLifeCycle } from '../deployments/life-cycle.ts';
import { scaled } from '../tiers.ts';

lifeCycleTests('sim');

it.each([
  ['slow-port', 'kill'],
  ['slow-ready', 'power'],
])('start-up time does not count as recovery time: %s after %s', async (mode, name) => {
  const { valid, reasons, faults } = await runLifeCycle({ mode, faults: [fault(name, ['all'], 0.5, 0.5)] });
  expect(valid, reasons.join()).toBe(true);
  expect(faults[0].untilMs - faults[0].atMs).toBeGreaterThan(12_000);
});

it('a restart waits for a partition from its dependency to heal', async () => {
  const faults = [fault('partition', ['back'], 0.3, 2.5), fault('kill', ['front'], 0.5, 0.2)];
  const { valid, reasons, exits } = await runLifeCycle({ faults });
  expect(exits).toEqual([]);
  expect(valid, reasons.join()).toBe(true);
});

describe('an exit during a start that a fault disturbs', () => {
  const restarted = fault('kill', ['front'], 0.5, 0.2);
  // It keeps the heal from waiting for the end of the start.
  const unrelated = fault('clock', ['back'], 0.3, 5);

  it.each(['kill', 'partition'])('is retried if a %s takes its dependency away', async (name) => {
    const faults = [unrelated, restarted, fault(name, ['back'], 3, 2)];
    const { valid, reasons, exits } = await runLifeCycle({ mode: 'asks-late', faults, timeLimitS: 6 });
    expect(exits).toMatchObject([{ node: 'front-1', isRestarted: true }]);
    expect(valid, reasons.join()).toBe(true);
  });

  it('is retried if the fault was armed before the start', async () => {
    const armed = fault('reset-step', ['front'], 0.6, 2);
    const faults = [restarted, armed];
    const { valid, reasons, exits } = await runLifeCycle({ faults });
    expect(exits).toMatchObject([{ node: 'front-1', isRestarted: true }]);
    expect(valid, reasons.join()).toBe(true);
  });

  it('is invalid if the node declares no dependency', async () => {
    const faults = [unrelated, restarted, fault('kill', ['back'], 3, 2)];
    const { causes } = await runLifeCycle({ mode: 'asks-late', front: { after: [] }, faults, timeLimitS: 6 });
    expect(causes[0]).toMatchObject({ code: 'anomaly', subject: 'node-exits' });
  });

  it('is invalid if it recurs without faults', async () => {
    const { causes } = await runLifeCycle({
      mode: 'no-restart',
      faults: [unrelated, restarted],
      timeLimitS: 6,
    });
    expect(causes[0]).toMatchObject({ subject: 'node-exits', message: expect.stringContaining('JSON') });
  });
});

it('a node that never gets ready again is not healthy', async () => {
  const faults = [fault('kill', ['front'], 0.5, 0.2)];
  const { problems } = await runLifeCycle({ mode: 'never-ready', front: { readyTimeoutS: 2 }, faults });
  expect(problems).toEqual(['front-1 is not ready: ready() returned false']);
});

it.each([
  ['crash-once', 'on-failure'],
  ['quits', 'always'],
])('a node that is restarted once is healthy: %s with %s', async (mode, restart) => {
  const { exits, problems } = await runLifeCycle({ mode, front: { restart } });
  expect(exits).toMatchObject([{ node: 'front-1', isRestarted: true }]);
  expect(problems).toEqual([]);
});

it('a node that keeps exiting during the first start ends the run', async () => {
  const front = { after: [], restart: 'always', startTimeoutS: 2 };
  const { valid, reasons } = await runLifeCycle({ mode: 'slow-port', front });
  expect(valid).not.toBe(true);
  expect(reasons.join()).toContain('front-1 kept exiting for 2 s');
});

it('an unknown restart policy is rejected', async () => {
  await expect(runLifeCycle({ front: { restart: true } })).rejects.toThrow(/restart.*"on-failure"/);
});

it('a plan replays restarts exactly, and the health check leaves the hash alone', async () => {
  const input = {
    front: { after: [], restart: 'always' },
    nemeses: ['kill', 'power', 'pause', 'partition'],
    nemesisIntervalS: 0.4,
    timeLimitS: scaled(4, 10),
  };
  const first = await runLifeCycle(input);
  const again = await runLifeCycle({ ...input, plan: planOfRun(first, first.scenario) });
  expect(first.exits.length).toBeGreaterThan(0);
  expect(again.trace.hash).toBe(first.trace.hash);
  expect(first.hashes[1]).toBe(first.hashes[0]);
});

describe('TCP backoff', () => {
  const availabilityOf = ({ results }) => results.find(({ checker }) => checker === 'availability');

  it.each([
    ['one long partition', [fault('partition', ['back'], 1, 14)]],
    ['adjacent short ones', [1, 4.5, 8, 11.5].map((atS) => fault('partition', ['back'], atS, 3.49))],
  ])('after %s is not an outage', async (_, faults) => {
    const outcome = await runLifeCycle({ faults, timeLimitS: 15, recoveryS: 4 });
    expect(outcome.valid, outcome.reasons.join()).toBe(true);
    // The bound is extended by the stored evidence alone.
    const check = (records) =>
      availability({ boundMs: 4000 }).check(outcome.history, { faults: records }).valid;
    expect(check(JSON.parse(JSON.stringify(outcome.faults)))).toBe(true);
    expect(check(outcome.faults.map((each) => ({ ...each, evidence: {} })))).toBe(false);
  });

  it('does not excuse a service that never recovers', async () => {
    const faults = [fault('partition', ['back'], 1, 14), fault('kill', ['back'], 2, 1)];
    const outcome = await runLifeCycle({ mode: 'never-reconnects', faults, timeLimitS: 15, recoveryS: 10 });
    expect(availabilityOf(outcome)).toMatchObject({ valid: false, anomalies: [{ type: 'unavailable' }] });
  });
});

it.each(['reset-responses', 'drop'])('a restart waits for a dependency under %s', async (name) => {
  const aimed = { ...fault(name, [], 0.6, 2), texts: { from: 'front', to: 'back' } };
  const { exits, problems } = await runLifeCycle({ faults: [fault('kill', ['front'], 0.5, 0.3), aimed] });
  expect({ exits, problems }).toEqual({ exits: [], problems: [] });
});

describe('an exit after a full disk was freed', () => {
  const faults = [fault('disk-full', ['front'], 0.3, 0.5)];

  it('belongs to the fault, and the restart replays', async () => {
    const first = await runLifeCycle({ mode: 'disk-silent', faults });
    expect(first.exits).toMatchObject([{ node: 'front-1', afterFullDisk: 'proven' }]);
    expect(first.valid, first.reasons.join()).toBe(true);
    const second = await runLifeCycle({
      mode: 'disk-silent',
      faults,
      plan: planOfRun(first, first.scenario),
    });
    expect(second.hashes).toEqual(first.hashes);
  });

  it.each([
    ['no write was refused', 'crash-once', 3, /TypeError/],
    ['it comes much later', 'disk-much-later', 11, /exit code 4/],
    ['the node cannot start again', 'disk-breaks', 3, /exit code 5/],
  ])('is invalid if %s', async (_, mode, timeLimitS, reason) => {
    const { causes } = await runLifeCycle({ mode, faults, timeLimitS });
    expect(causes[0]).toMatchObject({
      code: 'anomaly',
      subject: 'node-exits',
      message: expect.stringMatching(reason),
    });
  });
});

it("the guide's nemesis kills a simulated node three times in a row", async () => {
  const nemeses = [`${import.meta.dirname}/../../examples/starter/crash-loop.ts`];
  const { faults } = await runLifeCycle({ nemeses, nemesisIntervalS: 1, timeLimitS: 5 });
  expect(faults.slice(0, 3)).toMatchObject(Array(3).fill({ nodes: faults[0].nodes, effectCount: 1 }));
  const gapsMs = [1, 2, 3].map((i) => Math.round(faults[i].atMs - faults[i - 1].untilMs));
  expect(gapsMs.map(Math.sign)).toEqual([0, 0, 1]);
});
