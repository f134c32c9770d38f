import { expect, it } from 'vitest';
import { History } from '../core/history/history.ts';
import { planOf } from '../core/plan.ts';
import { findLeads } from './trial-leads.ts';

/** Each row is `[name, seconds, fields]`. An operation takes 10 ms, and a fault has the times of its hits. */
function leadsByName(rows, { witness = [], ...anomaly }) {
  const history = new History();
  const faults = [];
  for (const [name, s, { hitsS, key, type = 'ok' } = {}] of rows) {
    const op = {
      process: hitsS ? 'nemesis' : 0,
      f: hitsS ? 'reset-step' : name.split(' ')[0],
      key,
      value: {},
    };
    history.append({ ...op, type: 'invoke', timeNs: s * 1e9 });
    history.append({ ...op, type, timeNs: s * 1e9 + 1e7 });
    const laterHits = hitsS?.map((hitS) => ({ node: 'n1', step: 'SET', atMs: 1000 * hitS }));
    if (hitsS) faults.push({ f: op.f, kind: 'step', atMs: 1000 * s, untilMs: 20e3, evidence: { laterHits } });
  }
  const names = rows.map(([name]) => name);
  const run = { history, faults, plan: planOf(history, 1), scenario: { concurrency: 1, recoveryS: 10 } };
  const { slices, outage } = findLeads(run, { ...anomaly, ops: witness.map((op) => 2 * names.indexOf(op)) });
  const named = (indices) => indices?.map((index) => names[index]).join(', ');
  return { slices: slices.map(named), probes: named(outage?.probes) };
}

const LOAD = [
  ['early', 1, { hitsS: [2.005] }],
  ['add 1', 2, { key: 0 }],
  ['idle', 8, { hitsS: [] }],
  ['late', 9, { hitsS: [10.005] }],
  ['read 1', 9.8, { key: 0 }],
  ['read other', 9.9, { key: 1 }],
  ['add 2', 10, { key: 0 }],
];

it('starts with the fault that hit the witness, and ends with every fault that had an effect', () => {
  const rows = [...LOAD, ['read 2', 11, { key: 0 }]];
  const { slices } = leadsByName(rows, { type: 'lost', witness: ['add 2', 'read 2'] });
  expect(slices.slice(0, 2)).toEqual(['late, add 2, read 2', 'late, read 1, add 2, read 2']);
  expect(slices.at(-1)).toBe('early, add 1, late, add 2, read 2');
});

it('looks for the origin of a wrong total after the previous read', () => {
  const { slices } = leadsByName([...LOAD, ['read 2', 15, { key: 0 }]], { type: 'sum', witness: ['read 2'] });
  expect(slices[0]).toBe('late, read 1, add 2, read 2');
});

it('keeps what was in flight or hit when a node exited', () => {
  expect(leadsByName(LOAD, { type: 'node-exit', atNs: 2.006e9 }).slices[0]).toBe('early, add 1');
});

it('looks for the origin of an outage where the successes end, and not where it is reported', () => {
  const failed = [11, 15, 21, 22, 23, 24, 29, 31].map((s) => [`add ${s}`, s, { type: 'fail' }]);
  const witness = ['add 21', 'add 22', 'add 23', 'add 24'];
  const span = { fromNs: 20e9, untilNs: 31e9 };
  const { slices, probes } = leadsByName([...LOAD, ...failed], { type: 'unavailable', witness, span });
  expect(slices[0]).toBe('late, add 2, add 21, add 22, add 23, add 24, add 29, add 31');
  expect(probes).toBe('add 21, add 22, add 23, add 29, add 31');
});
