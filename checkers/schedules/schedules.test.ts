import { describe, expect, it } from 'vitest';
import type { CheckContext, CheckResult, FaultRecord } from '../../src/index.ts';
import { contextOf, faultOf, historyOf, type OpSpec } from '../testing/history.ts';
import { schedules } from './index.ts';

const AT_S = 1_000_000;

/** Scheduled at the start of the history, with the first run five seconds later. */
function plan(everyS: number | null, more: Partial<OpSpec> = {}): OpSpec {
  const output = { atS: AT_S, firstS: AT_S + 5 };
  return { process: 0, f: 'plan', value: { id: 's', everyS }, output, fromMs: 0, toMs: 9, ...more };
}

/** Seconds count from when it was planned. */
function read(untilS: number, runs: readonly number[], atS: number): OpSpec {
  const output = { untilS: AT_S + untilS, runs: runs.map((each) => AT_S + each) };
  return { process: 1, f: 'runs', value: 's', output, fromMs: 1000 * atS, toMs: 1000 * atS + 5 };
}

function check(parsed: readonly OpSpec[], context: Partial<CheckContext> = {}, nodeCount = 3): CheckResult {
  return schedules({ nodeCount }).check(historyOf(parsed), contextOf(context));
}

function typesOf(...args: Parameters<typeof check>): string[] {
  const { valid, anomalies } = check(...args);
  expect(valid).toBe(anomalies.length === 0);
  return anomalies.map(({ type }) => type);
}

const clockFault = (nodes: readonly string[]): FaultRecord => {
  return { nemesis: 'clock', f: 'bump-clock', nodes, atMs: 1, untilMs: 2, effectCount: 1, evidence: {} };
};

describe('schedules', () => {
  it('is valid when every run happened once', () => {
    expect(check([plan(2), read(6, [5], 7), read(11, [5, 7, 9, 11], 12)])).toMatchObject({ valid: true });
    expect(check([plan(null), read(12, [5], 12)])).toMatchObject({ valid: true });
    expect(
      typesOf(
        [plan(2, { outcome: 'info' }), plan(2, { value: { id: 't', everyS: 2 }, process: 2 })].concat(
          read(11, [7, 9, 11], 12),
        ),
      ),
    ).toEqual([]);
  });

  it('finds duplicate, skipped and unplanned runs', () => {
    expect(typesOf([plan(2), read(9, [5, 7, 7, 9], 12)])).toEqual(['doubled-run']);
    expect(typesOf([plan(null), read(12, [5, 9], 12)])).toEqual(['doubled-run']);
    expect(typesOf([plan(2), read(9, [5, 9], 12)])).toEqual(['skipped-run']);
    expect(typesOf([plan(2), read(9, [5, 7, 8, 9], 12)])).toEqual(['unplanned-run']);
  });

  it('finds early runs when most clocks were correct', () => {
    const parsed = [plan(2), read(9, [5, 7, 9], 3), read(12, [5, 7, 9, 11], 12)];
    expect(typesOf(parsed)).toEqual(['early-run']);
    expect(typesOf(parsed, { faults: [clockFault(['n1'])] })).toEqual(['early-run']);
    expect(check(parsed, { faults: [clockFault(['n1', 'n2'])] }).valid).not.toBe(false);
  });

  it('finds runs that are missing at the end', () => {
    expect(typesOf([plan(2), read(9, [5, 7, 9], 30)])).toEqual(['late-run']);
  });

  it.each([
    [2, read(9, [5, 7, 7, 9], 12), 'repeated the run due 7 s into the test (in Unix time, at 1000007)'],
    [null, read(12, [5, 9], 12), 'should run only once, but ran again 9 s into the test'],
    [2, read(9, [5, 7, 8, 9], 12), 'but should run every 2 s, starting 5 s into the test'],
    [2, read(9, [5, 9], 12), 'skipped the run due 7 s into the test'],
    [2, read(9, [5, 7, 9], 4), 'ran about 3 s too early: a read already shows the run due 7 s into'],
    [2, read(9, [5, 7, 9], 30), 'is 21 s behind with no fault active'],
  ])('gives times from the start of the test (%#)', (everyS, runs, text) => {
    expect(check([plan(everyS), runs]).anomalies[0]!.message).toContain(text);
  });

  it('is unknown without a schedule or a late read', () => {
    expect(check([read(9, [5], 12)]).valid).toBe('unknown');
    const early = [plan(2), read(6, [5], 7)];
    expect(check(early, { faults: [faultOf(1, 1000)] }).valid).toBe('unknown');
    expect(check([plan(2), { ...read(6, [5], 7), output: 7 }]).valid).toBe('unknown');
  });
});
