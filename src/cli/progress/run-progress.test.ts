import { expect, it } from 'vitest';
import { History } from '../../core/history/history.ts';
import { liveProgress } from '../../run/progress.ts';
import { faultsText, RunProgress } from './run-progress.ts';

it.each([
  [29.5, /finishing/],
  [18, /waiting for the operation "effects" … 12(\.0)? s/],
])('after the load, with an operation in flight since %s s, the line matches %s', (sinceS, pattern) => {
  const lines: string[] = [];
  const terminal = { isLive: true, columns: 120, live: (line) => lines.push(line) };
  const scenario = { on: 'compose', nodes: 1, nemeses: [], timeLimitS: 5, recoveryS: 5 };
  const progress = new RunProgress(scenario, terminal, new AbortController().signal);
  const times = [0];
  progress.begin({
    nowNs: () => times.pop() ?? 30e9,
    pending: () => ({ f: 'effects', timeNs: sinceS * 1e9 }),
    counts: () => ({ ok: 1, fail: 0, info: 0 }),
    activeFaults: () => [],
  });
  progress.end();
  expect(lines[1]).toMatch(pattern);
});

it.each([
  [['kill'], 'local 0.0/15 s (incl. 10 s recovery)  '],
  [[], 'local 0.0/5 s  '],
])('with the nemeses %j, the line has "%s"', (nemeses, text) => {
  const lines: string[] = [];
  const terminal = { isLive: true, columns: 120, live: (line) => lines.push(line) };
  const scenario = { on: 'local', nodes: 1, nemeses, timeLimitS: 5, recoveryS: 10 };
  const progress = new RunProgress(scenario, terminal, new AbortController().signal);
  progress.begin({ nowNs: () => 0, counts: () => ({ ok: 0, fail: 0, info: 0 }), activeFaults: () => [] });
  progress.end();
  expect(lines[1]).toContain(text);
});

it.each([
  ['withheld', [], 'faults withheld for 3.5 s'],
  ['prolonged', [{ f: 'start-partition', nodes: ['n1'] }], 'partition n1, prolonged by 3.5 s'],
])('the line says for how long faults have been %s', (kind, faults, text) => {
  const progress = {
    nowNs: () => 8e9,
    activeFaults: () => faults,
    faultDelay: () => ({ kind, fromNs: 4.5e9 }),
  };
  expect(faultsText(progress)).toBe(text);
});

it.each([
  [120, 'docker 0.0/70 s (incl. 10 s recovery)  0 ops/s  ok 12,878 fail 310 info 25  '],
  [80, 'docker 0.0/70 s  ok 12,878 fail 310 info 25  '],
  [60, 'docker 0.0/70 s  '],
])('at %i columns, the line keeps the faults', (columns, start) => {
  const lines: string[] = [];
  const terminal = { isLive: true, columns, live: (line) => lines.push(line) };
  const scenario = { on: 'docker', nodes: 5, nemeses: ['kill'], timeLimitS: 60, recoveryS: 10 };
  const progress = new RunProgress(scenario, terminal, new AbortController().signal);
  progress.begin({
    nowNs: () => 0,
    counts: () => ({ ok: 12_878, fail: 310, info: 25 }),
    activeFaults: () => [
      { f: 'start-partition', nodes: ['n1', 'n2', 'n3'] },
      { f: 'kill', nodes: ['n4', 'n5'] },
    ],
  });
  progress.end();
  expect(lines[1]).toBe(`${start}partition n1 n2 n3, kill n4 n5`);
});

it.each([
  ['stop-partition', ['n3'], 'waiting for n3 to recover'],
  ['stop-partition', [], 'partition n1'],
  ['start', ['n3'], 'partition n1'],
])('while %s is in flight and waits for %j, the line says "%s"', (f, awaited, text) => {
  const history = History.of([{ process: 'nemesis', type: 'invoke', f, value: { nodes: [] }, timeNs: 0 }]);
  const faults = [{ f: 'start-partition', healedBy: 'stop-partition', nodes: ['n1'], untilMs: null }];
  const progress = liveProgress({ awaitedNodes: () => awaited }, { history, faults: () => faults });
  expect(faultsText(progress)).toBe(text);
});
