import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { supervisedFaults } from './supervised-faults.ts';
import { Supervisor } from './supervisor.ts';
import { REAL_CLOCK } from './timeout.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const hangs = () => new Promise(() => {});
const passes = () => true;
const fails = () => false;
const takes = (s) => () => new Promise((resolve) => setTimeout(resolve, 1000 * s));

/** A node with a timeout of 30 s. The calls of `ready` follow a script whose last entry repeats. */
function supervised(options = {}) {
  let onCall = passes;
  const supervisor = new Supervisor({
    nodes: [{ id: 'n1' }],
    // A coarse clock saves the test most of the supervisor's polls.
    clock: { monotonicMs: () => Date.now(), after: (ms, fn) => REAL_CLOCK.after(Math.max(ms, 100), fn) },
    lifeCycleOf: () => ({
      ready: () => onCall(),
      startTimeoutS: 30,
      readyTimeoutS: 30,
      restart: 'no',
      after: [],
    }),
    driverOf: () => ({ state: () => 'up', start: async () => {}, lastLines: () => [] }),
    defer: (fn) => fn(),
    ...options,
  });
  const step = async (script, action) => {
    const beginMs = Date.now();
    const elapsedS = () => Math.floor((Date.now() - beginMs) / 1000);
    const callsS = [];
    onCall = () => (script[callsS.push(elapsedS()) - 1] ?? script.at(-1))();
    const ended = action().then((problem) => ({ callsS, endS: elapsedS(), problem }));
    return (await Promise.all([ended, vi.runAllTimersAsync()]))[0];
  };
  const restart = async () => {
    supervisor.onFault();
    supervisor.onKill('n1');
    supervisor.start(['n1']);
    supervisor.onHeal(true);
    await supervisor.untilRecovered();
    return supervisor.errorOf('n1');
  };
  return {
    supervisor,
    start: (...script) => step(script, () => supervisor.startAll().catch((error) => error.message)),
    restart: (...script) => step(script, restart),
    health: (...script) => step(script, async () => (await supervisor.health())[0].problem),
  };
}

it.each(['restart', 'health'])('%s: a later call passes beside a hung one', async (phase) => {
  const node = supervised();
  await node.start(passes);
  expect(await node[phase](hangs, fails, passes)).toEqual({ callsS: [0, 3, 3], endS: 3 });
});

it.each(['restart', 'health'])('%s: a slow call still passes, whatever later calls do', async (phase) => {
  const node = supervised();
  await node.start(passes);
  expect(await node[phase](takes(25), hangs)).toEqual({ callsS: [0, 3, 9, 21], endS: 25 });
  expect(await node[phase](takes(25), fails)).toMatchObject({ endS: 25, problem: undefined });
});

it('starts no call beside one that takes about as long as at the first start', async () => {
  const node = supervised();
  await node.start(takes(8));
  expect(await node.restart(takes(12))).toEqual({ callsS: [0], endS: 12 });
});

it('leaves the set-up of a first start alone until its time has run out', async () => {
  expect(await supervised().start(takes(29))).toEqual({ callsS: [0], endS: 29 });
  expect(await supervised().start(hangs, passes)).toEqual({ callsS: [0, 30], endS: 30 });
});

it.each([
  [
    'disk',
    (supervisor) => supervisedFaults({ process: { wipe() {} } }, () => supervisor).process.wipe(['n1']),
  ],
  ['version', (supervisor) => supervisor.onMove('n1', 'v2')],
])('leaves the set-up of a new %s alone', async (_, renew) => {
  const node = supervised();
  await node.start(passes);
  renew(node.supervisor);
  expect(await node.restart(takes(20))).toEqual({ callsS: [0], endS: 20 });
});

it('says that ready() did not return, even if it failed long before', async () => {
  expect((await supervised().start(fails, hangs)).problem).toBe(
    "node n1 did not get ready within 30 s (readyTimeoutS): the target's ready() did not return",
  );
  const node = supervised();
  await node.start(passes);
  expect((await node.health(hangs)).problem).toBe(
    "is not known to be ready: the target's ready() did not return within 30 s",
  );
});

it('reports the failure of the calls beside a hung one', async () => {
  const node = supervised();
  await node.start(passes);
  expect(await node.health(hangs, fails)).toMatchObject({
    endS: 30,
    problem: 'is not ready: ready() returned false',
  });
});

it('does not cut short the only check of a node whose time for recovery is over', async () => {
  const node = supervised({ hasSingleDeadline: true });
  await node.start(passes);
  await node.restart(fails);
  expect(await node.health(takes(10), fails)).toMatchObject({ endS: 10, problem: undefined });
});
