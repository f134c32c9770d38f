/** The context of a witness: the faults of that time, the leaders, and the exit of a node. */
import { describe, expect, it } from 'vitest';
import { historyOf } from '../../../checkers/testing/history.ts';
import type { FaultRecord, NodeSpan } from '../../../src/index.ts';
import { faultsDuring, lastFaultBefore } from './active-faults.ts';
import { nodeEndOf } from './node-end.ts';
import { nodeStatesOf } from './node-states.ts';
import { windowOf } from './window.ts';

const fault = (nemesis: string, node: string, atMs: number, untilMs: number | null): FaultRecord => ({
  nemesis,
  f: nemesis,
  nodes: [node],
  atMs,
  untilMs,
  effectCount: 1,
  evidence: {},
});

const leader = (node: string, term: number, fromMs: number, untilMs: number): NodeSpan => ({
  node,
  fromMs,
  untilMs,
  kind: 'leader',
  label: `leader term ${term}`,
  term: String(term),
});

describe('the period of an anomaly', () => {
  const history = historyOf([
    { process: 0, f: 'plan', fromMs: 1000, toMs: 1100 },
    { process: 0, f: 'runs', fromMs: 60_000, toMs: 60_100 },
  ]);
  const periodOf = (detail: object) =>
    windowOf({ type: 'odd', message: '', ops: [0, 2], detail }, [0, 2], history);

  it('spans its operations, with the focus on the first', () => {
    expect(periodOf({})).toEqual({ fromMs: 1000, untilMs: 60_100, focusMs: 1000 });
  });

  it('leads up to the time that the checker gives, but never past the witness', () => {
    expect(periodOf({ atMs: 20_000 })).toEqual({ fromMs: 15_000, untilMs: 20_000, focusMs: 20_000 });
    expect(periodOf({ atMs: 90_000 })?.untilMs).toBe(60_100);
  });
});

describe('active faults', () => {
  const kills = [1, 2, 3, 4].map((second) => fault('kill', `n${second}`, second * 1000, second * 1000 + 500));

  it('are listed individually when few, without those already healed', () => {
    expect(faultsDuring(kills, { fromMs: 2600, untilMs: 3100, focusMs: 2600 })).toEqual([
      'kill of n3 from 3.000 s, healed at 3.500 s',
    ]);
  });

  it('give way to the last one that was healed, if there are none', () => {
    const window = { fromMs: 2600, untilMs: 2700, focusMs: 2600 };
    expect(lastFaultBefore(kills, window)).toBe('kill of n2 from 2.000 s, healed at 2.500 s');
    expect(lastFaultBefore(kills.slice(2), window)).toBeNull();
  });

  it('that began long before give way to those that began nearby', () => {
    const lasting = [1, 2, 3, 4].map((i) => fault('membership', `n${i}`, i, null));
    const texts = faultsDuring([...lasting, kills[2]], { fromMs: 2600, untilMs: 3100, focusMs: 2600 });
    expect(texts).toContain('kill of n3 from 3.000 s, healed at 3.500 s');
  });

  it('are limited to those nearest to the anomaly when many', () => {
    const all = [...kills, fault('partition', 'n1', 4200, 5000), fault('pause', 'n1', 8000, null)];
    const kinds = (focusMs: number) =>
      faultsDuring(all, { fromMs: 0, untilMs: 9000, focusMs }).map((text) => text.split(' from')[0]);
    expect(kinds(0)).toEqual(['kill of n1', 'kill of n2', 'kill of n3', 'kill of n4', '2 other faults']);
    expect(kinds(9000)).toEqual([
      'kill of n3',
      'kill of n4',
      'partition of n1',
      'pause of n1',
      '2 other faults',
    ]);
  });
});

describe('node states', () => {
  const window = { fromMs: 5000, untilMs: 6000, focusMs: 5000 };

  it('list two leaders of one term first, even if they did not overlap', () => {
    const spans = [leader('n1', 4, 1000, 2000), leader('n2', 4, 3000, 5500), leader('n3', 5, 5400, 9000)];
    const { twoLeaders, states } = nodeStatesOf(spans, window);
    expect(twoLeaders).toBe('Two leaders in term 4: n1 (from 1.000 s) and n2 (from 3.000 s)');
    expect(states).toEqual([
      'n2: leader in term 4 from 3.000 s to 5.500 s',
      'n3: leader in term 5 from 5.400 s to 9.000 s',
    ]);
  });

  it('list nodes that were down together once, and count the states that they omit', () => {
    const down = (node: string, fromMs: number): NodeSpan => ({
      node,
      fromMs,
      untilMs: 5900,
      kind: 'down',
      label: 'down',
    });
    const spans = [down('n2', 5000), down('n1', 5000), ...[3, 4, 5, 6].map((i) => down(`n${i}`, 5000 + i))];
    const { states } = nodeStatesOf(spans, window);
    expect([states[0], states.at(-1)]).toEqual([
      'n1, n2: down from 5.000 s to 5.900 s',
      '1 more on the timeline',
    ]);
    expect(nodeStatesOf(spans, window, true).states.at(-1)).toContain('from when faultline saw');
  });

  it('date two leaders from their true start, also before the witness', () => {
    const spans = [leader('n2', 4, 3000, 5500), leader('n3', 5, 4200, 9000)];
    expect(nodeStatesOf(spans, window).twoLeaders).toMatch(/^Two leaders from 4.200 s/);
  });

  it('end a polled leadership at the last poll that saw it', () => {
    const span = { node: 'n1', kind: 'leader', label: 'seen as leader', isObserved: true } as const;
    const { states } = nodeStatesOf([{ ...span, fromMs: 0, lastSeenMs: 5200, untilMs: 5700 }], window);
    expect(states[0]).toBe('n1: seen as leader from 0.000 s to 5.200 s');
  });

  it('name a stale leader', () => {
    const spans = [leader('n2', 4, 3000, 5500), leader('n3', 5, 5400, 9000)];
    expect(nodeStatesOf(spans, window).twoLeaders).toBe(
      'Two leaders from 5.400 s: n2 (term 4) and n3 (term 5)',
    );
    expect(nodeStatesOf(spans.slice(1), window).twoLeaders).toBeNull();
  });
});

describe('a node that exited by itself', () => {
  it('shows the error of a long stack dump, and not the end of the dump', () => {
    const anomaly = { type: 'node-exit', message: '', ops: [], detail: { node: 'n1', atMs: 0 } };
    const texts = ['Error: reset', ...Array(9).fill('    at f (a.js:1:1)'), '  code: 7', '}', '', 'exited'];
    const logs = texts.map((text) => ({ node: 'n1', timeNs: 0, text }));
    expect(nodeEndOf(anomaly, { faults: [], logs }).lines.split('\n')).toEqual([
      '  0.000 s  Error: reset … (10 more lines)',
      '  0.000 s  exited',
    ]);
  });

  it('shows the faults that affected it, and its last log lines', () => {
    const anomaly = { type: 'node-exit', message: '', ops: [], detail: { node: 'n1', atMs: 3000 } };
    const line = (node: string, second: number, text: string) => ({ node, timeNs: second * 1e9, text });
    const found = nodeEndOf(anomaly, {
      faults: [
        fault('kill', 'n1', 1000, 2900),
        fault('kill', 'n2', 1000, 2900),
        fault('kill', 'n1', 4000, null),
      ],
      logs: [line('n1', 1, 'wrote'), line('n2', 2, 'other'), line('n1', 3, 'exited'), line('n1', 5, 'later')],
    });
    expect(found?.faults).toEqual(['kill of n1 from 1.000 s, healed at 2.900 s']);
    expect(found?.lines.split('\n').map((each) => each.trim())).toEqual([
      '1.000 s  wrote',
      '3.000 s  exited',
    ]);
    expect(nodeEndOf({ ...anomaly, type: 'lost' }, { faults: [], logs: [] })).toBeNull();
  });
});
