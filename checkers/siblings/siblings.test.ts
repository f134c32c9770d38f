import { describe, expect, it, vi } from 'vitest';
import { BadInputError, type CheckContext } from '../../src/index.ts';
import { Findings } from '../lib/findings.ts';
import { expectAgreement } from '../testing/agreement.ts';
import { contextOf, faultOf, historyOf, type OpSpec } from '../testing/history.ts';
import { changesOf } from './changes.ts';
import { Explainer } from './explain.ts';
import plugin, { type SiblingsOptions, siblings } from './index.ts';
import { ReadChecker } from './read-checker.ts';
import fuzz from './testing/siblings.fuzz.ts';

/** `w` value over…, `x` over… (removes), `r` values…; one after another, 10 ms apart. */
type Step = readonly ['w' | 'x' | 'r', ...numbers: number[]];

function specsOf(steps: readonly Step[]): OpSpec[] {
  return steps.map(([what, ...numbers], i): OpSpec => {
    const times = { process: i, fromMs: 10 * i, toMs: 10 * i + 5 };
    if (what === 'r') return { ...times, f: 'read', output: numbers };
    if (what === 'x') return { ...times, f: 'remove', value: { over: numbers } };
    return { ...times, f: 'write', value: { value: numbers[0], over: numbers.slice(1) } };
  });
}

function check(
  steps: readonly Step[],
  options: SiblingsOptions = { fresh: true },
  context: Partial<CheckContext> = {},
) {
  return siblings(options).check(historyOf(specsOf(steps)), contextOf(context));
}

describe('siblings', () => {
  it('may coexist until a writer that has read them supersedes them', () => {
    const steps: Step[] = [['w', 1], ['w', 2], ['r', 2, 1], ['w', 3, 1, 2], ['r', 3], ['x', 3], ['r']];
    expect(check(steps)).toMatchObject({
      valid: true,
      summary: '3 reads and 4 changes of 1 key: no value was lost or resurrected; up to 2 siblings',
    });
  });

  it.each<[type: string, steps: Step[], ops: number[], says: string]>([
    [
      'unwritten-value',
      [
        ['w', 1],
        ['r', 1, 7],
      ],
      [2],
      'shows 7, which had not been written',
    ],
    [
      'duplicated',
      [
        ['w', 1],
        ['r', 1, 1],
      ],
      [0, 2],
      'shows 1 more than once',
    ],
    [
      'lost-update',
      [
        ['w', 1],
        ['w', 2],
        ['r', 2],
      ],
      [0, 4],
      'lacks 1, although its write was acknowledged',
    ],
    [
      'resurrected',
      [
        ['w', 1],
        ['x', 1],
        ['r', 1],
      ],
      [0, 2, 4],
      'shows 1, which had already been replaced',
    ],
  ])('finds %s', (type, steps, ops, text) => {
    const { valid, anomalies } = check(steps);
    expect(valid).toBe(false);
    expect(anomalies[0]).toMatchObject({ type, ops });
    expect(anomalies[0]!.message).toContain(text);
  });

  it('finds a value beside one that superseded it, even before convergence', () => {
    const { anomalies } = check(
      [
        ['w', 1],
        ['w', 2, 1],
        ['r', 1, 2],
      ],
      { convergenceMs: 1000 },
    );
    expect(anomalies).toMatchObject([{ type: 'false-sibling', ops: [0, 2, 4] }]);
  });

  it('searches for false siblings back to the oldest value of a read, and no further', () => {
    const chain = Array.from({ length: 10 }, (_, i) => ['w', i + 1, i]);
    const history = historyOf(specsOf([...chain, ['r', 10, 5]]));
    const [changes] = changesOf(history).values();
    const visitsOfFirstWrite = vi.spyOn(changes.changes.get(0), 'over', 'get').mockReturnValue([]);
    const report = { findings: new Findings(), explainer: new Explainer(history) };
    const checker = new ReadChecker(changes, { healedNs: 0, convergenceNs: 1e10 }, report);
    checker.check({ index: 20, completion: 21, values: [10, 5] }, 1e8);
    expect(report.findings.count).toBe(1);
    expect(visitsOfFirstWrite).not.toHaveBeenCalled();
  });

  it('gives replicas time to converge after changes and faults', () => {
    const steps: Step[] = [
      ['w', 1],
      ['w', 2],
      ['r', 2],
    ];
    expect(check(steps, { convergenceMs: 15 }).valid).toBe(false);
    expect(check(steps, { convergenceMs: 16 })).toMatchObject({ valid: 'unknown' });
    expect(check(steps, { convergenceMs: 5 }, { faults: [faultOf(0, 16)] }).valid).toBe('unknown');
    expect(check(steps, { convergenceMs: 5 }, { faults: [faultOf(0, 15)] }).valid).toBe(false);
  });

  it('lets indeterminate changes explain a missing value, and then requires them everywhere', () => {
    const specs = specsOf([['w', 1], ['x', 1], ['r'], ['r', 1]]);
    const lost = [specs[0]!, { ...specs[1]!, outcome: 'info' as const }, specs[2]!];
    const checkOps = (all: readonly OpSpec[]) => siblings({ fresh: true }).check(historyOf(all), contextOf());
    expect(checkOps(lost).valid).toBe(true);
    expect(checkOps([...lost, specs[3]!]).anomalies).toMatchObject([{ type: 'resurrected' }]);
  });

  it('is unknown for histories without causal context', () => {
    const write: OpSpec = { process: 0, f: 'write', value: 3, fromMs: 0, toMs: 1 };
    expect(siblings().check(historyOf([write]), contextOf())).toMatchObject({
      valid: 'unknown',
      summary: 'operation 0, a write, takes 3, which does not say what it replaces',
    });
    expect(
      check([
        ['w', 1],
        ['w', 1],
      ]).summary,
    ).toContain('writes 1, which was written before');
  });

  it('rejects invalid options', () => {
    expect(() => plugin.create({ convergenceMs: 0 })).toThrow(BadInputError);
    expect(() => plugin.create({ fresh: 'yes' })).toThrow(BadInputError);
  });

  it('agrees with the definition', () => expectAgreement(fuzz, { runs: 500 }));
});

describe('a write without an explicit context', () => {
  const checkOps = (process: number) => {
    const specs: OpSpec[] = [
      { process: 0, fromMs: 0, toMs: 5, f: 'write', value: { value: 1 } },
      { process: 1, fromMs: 10, toMs: 15, f: 'read', output: [1] },
      { process, fromMs: 20, toMs: 25, f: 'write', value: { value: 2 } },
      { process: 3, fromMs: 30, toMs: 35, f: 'read', output: [1, 2] },
    ];
    return siblings({ fresh: true }).check(historyOf(specs), contextOf()).valid;
  };

  it('replaces what its process has read', () => expect(checkOps(1)).toBe(false));
  it('replaces nothing if its process has read nothing', () => expect(checkOps(2)).toBe(true));
});
