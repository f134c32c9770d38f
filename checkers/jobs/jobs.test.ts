import { describe, expect, it } from 'vitest';
import type { CheckContext, CheckResult, FaultRecord, LogLine } from '../../src/index.ts';
import { expectAgreement } from '../testing/agreement.ts';
import { contextOf, faultOf, historyOf, type OpSpec } from '../testing/history.ts';
import { jobs } from './index.ts';
import type { LeaseRow } from './ledger.ts';
import fuzz from './testing/jobs.fuzz.ts';

const LATE_MS = 30_000;
const EMPTY = { jobs: [], leases: [], charged: {} };

interface Setup {
  readonly specs?: readonly OpSpec[];
  readonly states?: Readonly<Record<string, string>>;
  readonly leases?: readonly Partial<LeaseRow>[];
  readonly charged?: Readonly<Record<string, { cpuMs: number; memoryMs: number }>>;
  readonly context?: Partial<CheckContext>;
  readonly readAtMs?: number;
}

const submit = (id: string, more: object = {}, specs: Partial<OpSpec> = {}): OpSpec => {
  const value = { id, tenant: 'red', cpu: 1, memory: 1, priority: 0, after: [], attempts: 1, failing: 0 };
  const process = id.charCodeAt(0);
  return { process, f: 'submit', value: { ...value, ...more }, fromMs: 10, toMs: 15, ...specs };
};
const cancel = (id: string): OpSpec => ({ process: 3, f: 'cancel', value: id, fromMs: 20, toMs: 25 });
const tenant = { name: 'red', cpu: 2, memory: 9, slots: 9 };
const lease = (job: string, token: number, until: number, more: Partial<LeaseRow> = {}) => ({
  job,
  token,
  until,
  ...more,
});

/** By default, one completed job. */
function check(setup: Setup = {}): CheckResult {
  const { specs = [submit('a')], states = { a: 'done' }, leases = [lease('a', 5, 6)], context } = setup;
  const whole = leases.map((row) => {
    return { tenant: 'red', node: 1, ending: 'done', cpu: 1, memory: 1, ranMs: 0, ...row };
  });
  const rows = Object.entries(states).map(([id, state], i) => ({ id, number: i + 1, state }));
  const output = { jobs: rows, leases: whole, charged: setup.charged ?? {} };
  const fromMs = setup.readAtMs ?? LATE_MS;
  const read = { process: 9, f: 'ledger', output, fromMs, toMs: fromMs + 5 };
  const quota = { process: 2, f: 'tenant', value: tenant, fromMs: 1, toMs: 2 };
  return jobs().check(historyOf([quota, ...specs, read]), contextOf(context));
}

function typesOf(setup: Setup): string[] {
  const { valid, anomalies } = check(setup);
  expect(valid).toBe(anomalies.length === 0);
  return anomalies.map(({ type }) => type);
}

describe('jobs', () => {
  it('accepts a resubmission of an acknowledged job, unless the job differs', () => {
    const again = {
      process: 4,
      outcome: 'fail',
      error: 'precondition-failed',
      fromMs: 20,
      toMs: 25,
    } as const;
    const after = (other: OpSpec) => typesOf({ specs: [submit('a'), other] });
    expect(after(submit('a', {}, again))).toEqual(['refused-again']);
    expect(after(submit('a', { cpu: 2 }, again))).toEqual([]);
    expect(after(submit('a', {}, { ...again, fromMs: 12 }))).toEqual([]);
    expect(after(submit('a', {}, { ...again, error: 'unavailable' }))).toEqual([]);
  });

  it('is valid when each job ended correctly', () => {
    expect(check()).toMatchObject({ valid: true, stats: { acknowledged: 1, leases: 1 } });
    const specs = [submit('a', { failing: 1 }), submit('b', { after: ['a'] }), submit('c'), cancel('c')];
    const states = { a: 'dead', b: 'dead', c: 'cancelled' };
    expect(typesOf({ specs, states, leases: [lease('a', 5, 6, { ending: 'failed' })] })).toEqual([]);
  });

  it('finds lost acknowledged jobs', () => {
    expect(typesOf({ states: {}, leases: [] })).toEqual(['lost-job']);
    expect(typesOf({ leases: [] })).toEqual(['lost-job']);
    expect(
      typesOf({ specs: [submit('a', {}, { outcome: 'info' }), submit('b')], states: { b: 'done' } }),
    ).toEqual(['lost-job']);
  });

  it('gives unfinished jobs a bounded time', () => {
    const earlier = { process: 8, f: 'ledger', output: EMPTY, fromMs: 1000, toMs: 1005 };
    const open = { specs: [submit('a'), earlier], states: { a: 'running' }, leases: [] };
    expect(typesOf(open)).toEqual(['unfinished-job']);
    expect(check({ ...open, readAtMs: 5000 }).valid).toBe('unknown');
    expect(check({ ...open, leases: [lease('a', 5, 6, { ending: 'lost' })] }).valid).toBe('unknown');
    expect(check({ ...open, context: { faults: [faultOf(1, LATE_MS - 1000)] } }).valid).toBe('unknown');
  });

  it('finds unexpected effects', () => {
    expect(typesOf({ leases: [lease('a', 5, 6), lease('a', 7, 8)] })).toEqual(['double-effect']);
    const rejected = submit('b', {}, { outcome: 'fail' });
    const both = { a: 'done', b: 'done' };
    const leases = [lease('a', 5, 6), lease('b', 7, 8)];
    expect(typesOf({ specs: [submit('a'), rejected], states: both, leases })).toEqual(['unasked-job']);
    expect(typesOf({ specs: [submit('a'), cancel('a')] })).toEqual(['unwanted-effect']);
  });

  it('finds final states without a cause', () => {
    expect(typesOf({ states: { a: 'dead' }, leases: [] })).toEqual(['wrong-end']);
    expect(typesOf({ states: { a: 'cancelled' }, leases: [] })).toEqual(['wrong-end']);
  });

  it('finds a job with two leases at a time', () => {
    const leases = [lease('a', 5, 9, { ending: 'lost' }), lease('a', 7, 10)];
    expect(typesOf({ leases })).toEqual(['two-leases']);
  });

  it('finds jobs that started too early, or before a more urgent one', () => {
    const states = { a: 'done', b: 'done' };
    const leases = [lease('b', 5, 6), lease('a', 7, 8)];
    expect(typesOf({ specs: [submit('a'), submit('b', { after: ['a'] })], states, leases })).toEqual([
      'dependency-ignored',
    ]);
    expect(typesOf({ specs: [submit('a', { priority: 1 }), submit('b', {})], states, leases })).toEqual([
      'priority-ignored',
    ]);
  });

  it('states an ignored dependency as an order of two jobs', () => {
    const specs = [submit('a'), submit('b', { after: ['a'] })];
    const leases = [lease('b', 5, 6), lease('a', 7, 8)];
    expect(check({ specs, states: { a: 'done', b: 'done' }, leases }).anomalies[0]!.mismatch).toMatchObject({
      expected: { text: 'a succeeds, and only then b starts' },
      observed: { text: 'b started, and a succeeded only later' },
    });
  });

  it('finds a job assigned to a worker that was already drained', () => {
    const drain = (value: number, toMs: number): OpSpec => ({
      process: 5,
      f: 'drain',
      value,
      fromMs: 3,
      toMs,
    });
    expect(typesOf({ specs: [drain(1, 9), submit('a')] })).toEqual(['drain-ignored']);
    expect(typesOf({ specs: [drain(2, 9), submit('a')] })).toEqual([]);
    expect(typesOf({ specs: [drain(1, 11), submit('a')] })).toEqual([]);
  });

  it('finds tenants over their quota, and wrong accounting', () => {
    expect(typesOf({ leases: [lease('a', 5, 6, { cpu: 3 })] })).toEqual(['over-quota']);
    const charged = { red: { cpuMs: 7, memoryMs: 8 } };
    expect(typesOf({ leases: [lease('a', 5, 6, { ranMs: 7 })], charged })).toEqual(['wrong-account']);
  });

  it('finds workers that continue a job that another has started', () => {
    const line = (node: string, timeNs: number, token: number): LogLine => {
      return { node, timeNs, text: `acts {"job":"a","token":${token}}` };
    };
    const real = { node: 'n1', timeNs: 3, text: '{"t":1,"name":"acts","job":"a","token":5}' };
    expect(typesOf({ context: { logs: [real, line('n2', 4, 6), line('n2', 5, 6)] } })).toEqual([]);
    const logs = [line('n1', 1, 5), line('n2', 2, 6), real];
    expect(typesOf({ context: { logs } })).toEqual(['two-runners']);
  });

  it.each([
    ['before', 400, []],
    ['after', 1001, ['two-runners']],
  ])('dates a late line of a real node, written %s the takeover, by its own clock', (_, writtenMs, types) => {
    const SKEW_MS = 7e6;
    const line = (node, arrivalMs, t, token) => {
      return { node, timeNs: arrivalMs * 1e6, text: JSON.stringify({ t, name: 'acts', job: 'a', token }) };
    };
    const logs = [
      line('n1', 100, SKEW_MS + 100, 5),
      line('n2', 1000, 700, 6),
      line('n1', 1002, SKEW_MS + writtenMs, 5),
    ];
    expect(typesOf({ context: { logs } })).toEqual(types);
  });

  describe('on real nodes, where n2 takes a job over from n1 at 5 s', () => {
    const act = (node: string, token: number, arrivalMs: number, t: number = arrivalMs): LogLine => {
      return { node, timeNs: arrivalMs * 1e6, text: JSON.stringify({ t, name: 'acts', job: 'a', token }) };
    };
    const start = act('n1', 5, 100);
    const takeover = act('n2', 6, 5000);
    const skew = (node: string, atMs: number, untilMs: number): FaultRecord => {
      return { ...faultOf(atMs, untilMs), nemesis: 'clock', f: 'bump-clock', nodes: [node] };
    };

    it.each([-3_600_000, -3000, -1001, 0, 3000])('a clock offset of %d ms hides no late act', (offsetMs) => {
      const logs = [start, takeover, act('n1', 5, 6000, 6000 + offsetMs)];
      expect(typesOf({ context: { logs, faults: [skew('n1', 1000, 7000)] } })).toEqual(['two-runners']);
    });

    it.each([
      ['ended before', 1000, 2000, 2001],
      ['began after', 7000, 9000, 8000],
    ])('a jump forward that %s a late act does not hide it', (_, atMs, untilMs, arrivalMs) => {
      const text = JSON.stringify({ t: arrivalMs + 60_000, name: 'registered' });
      const ahead = { node: 'n1', timeNs: arrivalMs * 1e6, text };
      const logs = [start, takeover, act('n1', 5, 6000), ahead].sort((a, b) => a.timeNs - b.timeNs);
      expect(typesOf({ context: { logs, faults: [skew('n1', atMs, untilMs)] } })).toEqual(['two-runners']);
    });

    it.each([
      ['on another node', skew('n2', 1000, 7000), true],
      ['long before', skew('n1', 1000, 2000), true],
      ['on that node', skew('n1', 1000, 7000), 'unknown'],
    ])('an act that a stall has delayed is no anomaly with a clock fault %s', (_, fault, valid) => {
      const logs = [start, takeover, act('n1', 5, 5002, 4000)];
      expect(check({ context: { logs, faults: [fault] } })).toMatchObject({ valid, anomalies: [] });
    });

    it('finds a delayed act that was written between two acts of the new lease', () => {
      const logs = [start, takeover, act('n2', 6, 6000), act('n1', 5, 6002, 5500)];
      expect(typesOf({ context: { logs } })).toEqual(['two-runners']);
    });
  });

  it('is unknown for malformed jobs, or without a ledger', () => {
    const malformedOp = { process: 1, f: 'submit', value: 7, fromMs: 1, toMs: 2 };
    expect(check({ specs: [malformedOp] }).valid).toBe('unknown');
    expect(jobs().check(historyOf([submit('a')]), contextOf()).valid).toBe('unknown');
  });

  it('agrees with the definitions', () => expectAgreement(fuzz, { runs: 500 }));
});
