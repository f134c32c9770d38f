import { describe, expect, it } from 'vitest';
import { faultOf, historyOf } from '../../../checkers/testing/history.ts';
import { TRAITS } from '../../core/verdict/anomaly-traits.ts';
import { analyze } from './analyze.ts';

const history = historyOf([{ process: 0, f: 'read', fromMs: 0, toMs: 10 }]);
const scenario = { on: 'local', nemeses: [], rate: 1, recoveryS: 10, settings: {} };
const OUTAGE = { type: 'unavailable', message: 'no response', ops: [0], ...TRAITS.outage };
const LOSS = { type: 'lost', message: 'a write is lost', ops: [0], ...TRAITS.lost };
const BLOCKED = {
  address: '192.0.2.1',
  port: 80,
  protocol: 'tcp',
  outcome: 'blocked',
  sources: ['n1'],
  firstNs: 0,
};

const failing = (checker, anomaly) => ({
  checker,
  valid: false,
  summary: anomaly.type,
  anomalies: [anomaly],
});
const checkerOf = (result) => ({
  name: result.checker,
  curableByWaiting: ['unavailable'],
  check: () => result,
});

function analyzed(results, more = {}) {
  const checks = { listed: results.map(checkerOf) };
  return analyze({ scenario, history, faults: [], evidence: {}, checks, observed: [], ...more });
}

it.each([
  ['held-up', { heldUp: 'n1 was kept down' }],
  ['blocked-connection', { egress: { destinations: [BLOCKED], gaps: [] } }],
  ['starvation', { starved: [{ fromNs: 0, untilNs: 1e9 }] }],
])('%s excuses an outage but no lost write, and the result keeps what was excused', (by, evidence) => {
  const { valid, results } = analyzed([failing('a', OUTAGE), failing('b', LOSS)], { evidence });
  expect(valid).toBe(false);
  expect(results).toMatchObject([
    { valid: 'unknown', anomalies: [], excused: { by, anomalies: [OUTAGE] } },
    { valid: false, anomalies: [LOSS] },
  ]);
  expect(analyzed([failing('a', OUTAGE)], { evidence }).valid).toBe('unknown');
});

describe('a run that is cut short', () => {
  const STALE = { type: 'stale', message: 'a read is stale', ops: [0], ...TRAITS.stale };
  const cutShort = (anomalies, untilMs, evidence = { interrupted: true }, more = {}) => {
    const result = { ...failing('set', LOSS), anomalies };
    const listed = [{ ...checkerOf(result), curableByWaiting: ['lost'] }];
    const faults = [{ ...faultOf(0, untilMs), nodes: [] }];
    const late = historyOf([{ process: 0, f: 'read', fromMs: 11_000, toMs: 11_010 }]);
    return analyzed([], { checks: { listed }, faults, evidence, history: late, ...more }).results[0];
  };

  it.each([null, 5000])('has lost nothing for certain if its last fault ended at %s ms', (untilMs) => {
    const excused = { by: 'missed-recovery', anomalies: [LOSS] };
    expect(cutShort([LOSS], untilMs)).toMatchObject({ valid: 'unknown', anomalies: [], excused });
    expect(cutShort([LOSS, STALE], untilMs)).toMatchObject({ valid: false, anomalies: [STALE], excused });
  });

  it('keeps a loss that outlasts the recovery period, as does a run that is whole', () => {
    expect(cutShort([LOSS], 500).anomalies).toEqual([LOSS]);
    expect(cutShort([LOSS], 5000, {}).anomalies).toEqual([LOSS]);
  });

  it('keeps a loss if its short recovery has ended normally', () => {
    const evidence = { incomplete: 'round 2 was omitted' };
    expect(cutShort([LOSS], 5000, evidence, { shortRecoveryEndNs: 10e9 }).anomalies).toEqual([LOSS]);
  });

  it('keeps the anomalies of two excuses', () => {
    const evidence = { interrupted: true, starved: [{ fromNs: 0, untilNs: 20e9 }] };
    expect(cutShort([LOSS, OUTAGE], 5000, evidence)).toMatchObject({
      valid: 'unknown',
      excused: { by: 'starvation', anomalies: [LOSS, OUTAGE] },
    });
  });
});

it('a hold-up does not excuse what the cluster has observed', () => {
  const observed = [failing('node-health', OUTAGE)];
  expect(analyzed([], { observed, evidence: { heldUp: 'n1 was kept down' } }).valid).toBe(false);
});

it('an earlier result stands only if its check is not repeated, and an observed one always does', () => {
  const passed = ['a', 'b'].map((checker) => ({ checker, valid: true, summary: '', anomalies: [] }));
  const more = { earlier: [failing('a', LOSS), failing('c', LOSS)], observed: [failing('b', LOSS)] };
  const verdicts = analyzed(passed, more).results.map(({ checker, valid }) => `${checker} ${valid}`);
  expect(verdicts).toEqual(['a true', 'b false', 'c false']);
});
