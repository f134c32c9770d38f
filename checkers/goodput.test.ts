import { describe, expect, it } from 'vitest';
import { goodput } from './goodput.ts';
import { contextOf, faultOf, historyOf, type OpSpec } from './testing/history.ts';

type Given = Partial<OpSpec> & {
  readonly priority?: number;
  readonly alone?: boolean;
  readonly served?: number;
};

/** Queries one after another, each a millisecond long. */
function check(queries: readonly Given[], context = contextOf()) {
  const specs = queries.map(({ priority = 0, alone, served, ...more }, i): OpSpec => {
    const output = served === undefined ? {} : { output: { life: 1, served } };
    const value = { priority, patienceMs: 100, ...(alone === undefined ? {} : { alone }) };
    return { process: i, f: 'query', value, ...output, fromMs: 2 * i, toMs: 2 * i + 1, ...more };
  });
  return goodput().check(historyOf(specs), context);
}

const SHED: Given = { outcome: 'fail', error: 'unavailable' };

describe('goodput', () => {
  it('is valid when work serves waiting clients, and plots it', () => {
    const result = check([{ served: 1 }, { served: 2 }, { ...SHED, priority: 2 }]);
    expect(result.valid, result.summary).toBe(true);
    expect(result.stats).toMatchObject({ done: 2, answered: 2, shed: 1 });
    expect(result.plots![0]!.lines.map(({ name }) => name)).toContain('goodput');
  });

  it('work-in-vain: is invalid when most work is wasted', () => {
    const result = check([{ served: 1 }, { served: 200 }]);
    expect(result.anomalies).toMatchObject([{ type: 'work-in-vain', ops: [0, 2] }]);
    expect(result.summary).toContain('198 of them after the client had timed out: 99 %');
  });

  it('tolerates work delayed by a partition, but not by a slow disk', () => {
    const gone = Array.from({ length: 198 }, (): Given => ({ outcome: 'info' }));
    const under = (nemesis: string) =>
      check(
        [{ served: 1 }, ...gone, { served: 200 }],
        contextOf({ faults: [{ ...faultOf(0, 1000), nemesis }] }),
      );
    expect(under('partition').valid).toBe(true);
    expect(under('disk-slow').valid).toBe(false);
  });

  it('tolerates work that a slow disk caught before any request could have timed out', () => {
    const admittedAt = (fromMs: number) => {
      const gone = Array.from(
        { length: 198 },
        (): Given => ({ outcome: 'info', fromMs, toMs: fromMs + 100 }),
      );
      const faults = [{ ...faultOf(100, 1000), nemesis: 'disk-slow' }];
      return check([{ served: 1 }, ...gone, { served: 200, fromMs: 1100, toMs: 1101 }], contextOf({ faults }))
        .valid;
    };
    expect([50, 199, 201].map(admittedAt)).toEqual([true, true, false]);
  });

  it('is unknown if many clients time out, and no later response counts the work for them', () => {
    const timeouts = (count) => Array(count).fill({ outcome: 'info' });
    const result = check([{ served: 1 }, ...timeouts(150)]);
    expect(result.valid).toBe('unknown');
    expect(result.summary).toContain('150 clients timed out after the last successful query');
    expect(check([{ served: 1 }, ...timeouts(150), { served: 2 }]).valid).toBe(true);
    expect(check([{ served: 1 }, ...timeouts(50)]).valid).toBe(true);
  });

  describe('on a real deployment', () => {
    const real = contextOf({ mayBeOverloaded: true });
    const timeouts = (fromMs, toMs) => Array(150).fill({ outcome: 'info', fromMs, toMs });
    const rejection = (fromMs, toMs) => ({ ...SHED, fromMs, toMs });
    const withWaste = (queries, context = real) => {
      const served = 2 + queries.filter(({ outcome }) => outcome === 'info').length;
      return check([{ served: 1 }, ...queries, { served, fromMs: 2000, toMs: 2001 }], context);
    };

    it.each([
      ['a slow rejection', [...timeouts(200, 300), rejection(180, 240)]],
      ['late timers', timeouts(200, 360)],
    ])('is unknown if the waste coincides with %s, unlike in the simulator', (_, queries) => {
      const result = withWaste(queries);
      expect(result).toMatchObject({ valid: 'unknown', anomalies: [], stats: { done: 152 } });
      expect(result.summary).toMatch(/99 % of its work was wasted; but 150 clients .* lower --rate/);
      expect(withWaste(queries, contextOf()).valid).toBe(false);
    });

    it.each([
      ['rejections and timers are prompt', [...timeouts(200, 340), rejection(200, 240)]],
      ['the stalls are at other times', [rejection(10, 190), ...timeouts(200, 300), rejection(310, 500)]],
      ['a stall explains too little', [...timeouts(200, 400), ...timeouts(500, 600)]],
    ])('reports the waste if %s', (_, queries) => {
      expect(withWaste(queries)).toMatchObject({ valid: false, anomalies: [{ type: 'work-in-vain' }] });
    });

    it('is valid after a stall that wasted no work', () => {
      expect(withWaste([rejection(10, 500)]).valid).toBe(true);
    });

    it('reports other anomalies despite a stall', () => {
      const result = withWaste([...timeouts(200, 400), { ...rejection(900, 901), alone: true }]);
      expect(result).toMatchObject({ valid: false, anomalies: [{ type: 'turned-away-without-need' }] });
    });
  });

  it('finds urgent-turned-away when other requests were admitted', () => {
    const urgent = Array.from({ length: 120 }, () => SHED);
    const others = Array.from({ length: 120 }, (_, i) => ({ priority: 2, served: i + 1 }));
    const result = check([...urgent, ...others]);
    expect(result.anomalies).toMatchObject([{ type: 'urgent-turned-away' }]);
    expect(check([...others, { ...SHED, priority: 2 }]).valid).toBe(true);
  });

  it('finds turned-away-without-need when there was no other load', () => {
    const result = check([{ served: 1 }, { ...SHED, alone: true }]);
    expect(result.anomalies).toMatchObject([{ type: 'turned-away-without-need', ops: [2] }]);
  });

  it('is unknown for other operations', () => {
    expect(check([{ f: 'read' }]).valid).toBe('unknown');
    expect(check([SHED]).valid).toBe('unknown');
  });
});
