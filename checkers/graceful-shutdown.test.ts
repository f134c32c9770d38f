import { expect, it } from 'vitest';
import { gracefulShutdown } from './graceful-shutdown.ts';
import { contextOf, faultOf, historyOf, rolloutOf, stopOf } from './testing/history.ts';

const LOST = { f: 'add', node: 'n1', fromMs: 4990, toMs: 5002, outcome: 'info', error: 'client-error' };
const ANSWERED = { ...LOST, outcome: 'ok', error: undefined };
const STOP = stopOf(5000, 0);

function check(ops, faults = [STOP]) {
  const history = historyOf(ops.map((op, process) => ({ ...op, process })));
  return gracefulShutdown().check(history, contextOf({ faults }));
}

it('blames a request that the node had read', () => {
  const { valid, anomalies } = check([LOST, ANSWERED]);
  expect(valid).toBe(false);
  expect(anomalies).toMatchObject([{ type: 'lost-in-flight', ops: [0] }]);
});

it('blames a node that serves on until it is killed, if that cuts a request off', () => {
  const evidence = { ...STOP.evidence, shutdownMs: { n1: 2000 }, killedAfterGrace: ['n1'] };
  const overdue = { ...STOP, untilMs: 7100, evidence };
  const late = { ...LOST, fromMs: 6990, toMs: 7001 };
  expect(check([ANSWERED, late], [overdue]).anomalies).toMatchObject([{ type: 'killed-after-grace' }]);
  expect(check([ANSWERED], [overdue]).valid).toBe(true);
  expect(check([ANSWERED, late], [overdue, faultOf(6000, 6500)]).valid).toBe(true);
});

it('behind a Service, blames every request without a response that no other fault explains', () => {
  const rollout = rolloutOf(4000, 6000);
  const refused = { ...LOST, node: undefined, outcome: 'fail', error: 'connection-refused' };
  const { anomalies, stats } = check(
    [LOST, refused, ANSWERED, { ...refused, error: 'unavailable' }],
    [rollout],
  );
  expect(anomalies).toMatchObject([{ type: 'dropped-request', ops: [0, 1] }]);
  expect(stats).toMatchObject({ requests: 4, dropped: 2 });
  expect(check([ANSWERED, { ...LOST, fromMs: 6001, toMs: 6002 }], [rollout]).valid).toBe(true);
  expect(check([LOST], [faultOf(1000, 3000), rollout]).valid).toBe('unknown');
  const direct = { ...rollout, evidence: { ...rollout.evidence, service: undefined } };
  expect(check([LOST], [direct]).valid).toBe('unknown');
});

it('blames no rollout for a database that was deleted during it, and may still be starting', () => {
  const rollout = rolloutOf(1000, 20_000);
  const deletion = { ...rolloutOf(2000, 3000), nemesis: 'pod-delete', evidence: { oldPods: {} } };
  const [early, late] = [1500, 15_000].map((fromMs) => ({ ...LOST, fromMs, toMs: fromMs + 1 }));
  expect(check([{ ...early, outcome: 'ok', error: undefined }, late], [rollout, deletion])).toMatchObject({
    valid: true,
    stats: { requests: 1 },
    warnings: [expect.stringContaining('has not judged 1 replacement of pods')],
  });
  expect(check([late], [rollout, deletion]).valid).toBe('unknown');
  expect(check([early, late], [rollout, deletion]).anomalies).toMatchObject([{ ops: [0] }]);
  expect(check([late], [{ ...rollout, atMs: 7000 }, deletion]).valid).toBe(false);
});

it('takes no response for proof that may have come before the signal', () => {
  const late = { ...STOP, evidence: { ...STOP.evidence, signalDelayMs: 5 } };
  expect(check([ANSWERED], [late]).valid).toBe('unknown');
  expect(check([LOST], [late]).valid).toBe(false);
});

it('needs more lost requests than connections with unread data', () => {
  expect(check([LOST, LOST, ANSWERED], [stopOf(5000, 2)])).toMatchObject({
    valid: true,
    stats: { undecided: 2 },
  });
  expect(check([LOST, LOST, LOST, LOST], [stopOf(5000, 2)]).anomalies[0].ops).toHaveLength(3);
});

it('blames a timeout long after the exit, although the next step has begun', () => {
  const next = { ...stopOf(5100, 0), nodes: ['n2'] };
  expect(check([{ ...LOST, error: 'timeout', toMs: 6000 }], [STOP, next]).valid).toBe(false);
});

it.each([
  ['sent after the signal', { fromMs: 5000.5 }],
  ['perhaps not sent yet', { fromMs: 4999.5 }],
  ['lost before the signal', { toMs: 4999 }],
  ['of another node', { node: 'n2' }],
  ['rejected', { outcome: 'fail', error: 'unavailable' }],
  ['abandoned by its client', { error: 'timeout' }],
  ['cut short by the end of the run', { error: 'run-ended' }],
])('does not blame a request that was %s', (_, changes) => {
  expect(check([{ ...LOST, ...changes }, ANSWERED]).valid).toBe(true);
});

it.each([
  ['without a graceful stop', []],
  ['under another fault', [STOP, faultOf(1000, null)]],
  ['soon after another fault', [STOP, faultOf(1000, 4000)]],
  ['soon after the restart of a dependency', [STOP, { ...stopOf(4000, 0), nodes: ['db'] }]],
  ['if nodes stop together', [{ ...STOP, nodes: ['n1', 'db'] }]],
  ['if the kernel could not be asked', [stopOf(5000, null)]],
])('is unknown %s', (_, faults) => {
  expect(check([LOST], faults).valid).toBe('unknown');
});
