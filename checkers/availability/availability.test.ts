import { describe, expect, it } from 'vitest';
import { type CheckResult, type FaultRecord, History } from '../../src/index.ts';
import { contextOf, faultOf, historyOf, type Line, lines } from '../testing/history.ts';
import { availability } from './index.ts';

/** A bound of one second keeps the numbers small. */
function check(list: readonly Line[], faults: readonly FaultRecord[] = [faultOf(100, 500)]): CheckResult {
  return availability({ boundMs: 1000 }).check(historyOf(lines(list)), contextOf({ faults }));
}

describe('beside a rate limit', () => {
  const limited = (fromMs: number) => [fromMs, 'rate-limited'] as const;
  const failed = (fromMs: number) => [fromMs, 'connection-refused'] as const;
  const served = (fromMs: number) => [fromMs, undefined] as const;

  it.each([
    [
      'early failures prove nothing',
      [failed(510), failed(520), failed(530), limited(540), served(5000)],
      'unknown',
    ],
    ['nor do two bursts', [failed(510), limited(540), failed(1400), failed(1410), served(1600)], 'unknown'],
    [
      'failures between all pauses do',
      [510, 2510, 4510].flatMap((ms) => [failed(ms), limited(ms + 10)]),
      false,
    ],
    ['a limit that ends is valid', [served(510), limited(520), limited(3000), served(5000)], true],
    ['a limit that lasts is not', [served(510), limited(520), limited(3000), limited(5000)], 'unknown'],
  ])('%s', (_, ops, valid) => {
    const specs = [served(0), ...ops].map(([fromMs, error], process) => ({
      ...{ process, f: 'read', value: null, fromMs, toMs: fromMs + 5 },
      ...(error && { outcome: 'fail', error }),
    }));
    const context = contextOf({ faults: [faultOf(100, 500)] });
    expect(availability({ boundMs: 1000 }).check(historyOf(specs), context).valid).toBe(valid);
  });
});

describe('availability', () => {
  it('holds if an operation invoked after the last heal succeeds in time', () => {
    const result = check(
      [
        [1, 'read 1', 0, 10],
        [1, 'read 1', 150, 160, 'info'],
        [2, 'read 1', 250, 290],
        [2, 'read 1', 600, 700, 'fail'],
        [2, 'read 1', 800, 900],
      ],
      [faultOf(100, 200), faultOf(120, 500)],
    );
    expect(result.valid).toBe(true);
    expect(result.summary).toBe('first response 0.4 s after the last heal');
    expect(result.stats).toMatchObject({
      recoveryMsMax: 400,
      recovered: [
        { untilMs: 200, recoveryMs: 90 },
        { untilMs: 500, recoveryMs: 400 },
      ],
    });
  });

  it('is violated if nothing succeeds in time', () => {
    const result = check([
      [1, 'read 1', 0, 10],
      [1, 'read 1', 490, 600],
      [2, 'read 1', 600, 700, 'info'],
      [3, 'write 1', 800, 900, 'fail'],
      [3, 'write 1', 1400, 1600],
    ]);
    expect(result.valid).toBe(false);
    expect(result.anomalies).toHaveLength(1);
    expect(result.anomalies[0]).toMatchObject({ type: 'unavailable', ops: [3, 6, 8] });
    expect(result.anomalies[0]!.message).toBe(
      'no successful response within 1 s of the last heal at 0.5 s (3 operations invoked)',
    );
  });

  it('is partly violated if a function that worked before gets no response', () => {
    const asked = [550, 650, 750, 850].map(
      (fromMs, i): Line => [10 + i, 'write 1', fromMs, fromMs + 400, 'info'],
    );
    const reads: Line[] = [
      [1, 'read 1', 600, 610],
      [1, 'read 1', 2000, 2010],
    ];
    const result = check([[1, 'write 1', 0, 10], ...asked, ...reads]);
    expect(result.valid).toBe(false);
    expect(result.anomalies[0]).toMatchObject({
      type: 'partly-unavailable',
      detail: { f: 'write', asked: 4 },
    });
    expect(result.anomalies[0]!.ops).toHaveLength(4);
    const neverWorked = check([...asked, ...reads]);
    expect(neverWorked.valid).toBe(true);
  });

  it('is not violated by a few refusals where other functions are refused too, as by followers', () => {
    const spread = (text, count, outcome): Line[] =>
      Array.from({ length: count }, (_, i) => [5, text, 510 + i * 10, 515 + i * 10, outcome]);
    const served: Line[] = [
      [1, 'write 1', 0, 10],
      [1, 'read 1', 600, 610],
      [1, 'read 1', 2000, 2010],
    ];
    const verdict = (refusedWrites, refusedReads) =>
      check([
        ...served,
        ...spread('write 1', refusedWrites, 'fail'),
        ...spread('read 1', refusedReads, 'fail').map(([, ...rest]): Line => [6, ...rest]),
      ]).valid;
    expect([verdict(8, 2), verdict(8, 0), verdict(40, 2)]).toEqual([true, false, false]);
  });

  it('counts a failed precondition as a response', () => {
    const refused = [550, 650, 750].map((fromMs): Line => [5, 'cas 1 2', fromMs, fromMs + 10, 'fail']);
    const result = check([
      [1, 'cas 1 2', 0, 10],
      ...refused,
      [1, 'read 1', 600, 610],
      [1, 'read 1', 2000, 2010],
    ]);
    expect(result.valid).toBe(true);
  });

  it('is measured from the start if there was no fault', () => {
    const slow: Line[] = [
      [1, 'read 1', 100, 1500],
      [2, 'read 1', 1600, 1700],
    ];
    expect(check(slow, []).anomalies[0]!.message).toMatch(/of the start at 0.1 s/);
    expect(check(slow.slice(1), []).valid).toBe(true);
  });

  it('is unknown unless clients waited both early and late within the bound', () => {
    const early: Line = [1, 'write 1', 600, 700, 'info'];
    const late: Line = [2, 'write 1', 1350, 1450, 'info'];
    expect(check([late])).toMatchObject({
      valid: 'unknown',
      summary: 'too few operations were invoked in the 1 s after the last heal to prove an outage',
    });
    expect(check([early, [2, 'read 1', 1900, 2000]]).valid).toBe('unknown');
    expect(check([early, late]).valid).toBe(false);
  });

  it('is unknown if the history cannot show it', () => {
    const before: Line[] = [[1, 'read 1', 0, 10]];
    expect(check([]).summary).toBe('the history has no client operations');
    expect(check(before).summary).toBe('no operation was invoked after the last heal at 0.5 s');
    expect(check(before, [faultOf(5, null)]).summary).toBe('partition halves at 0.005 s was never healed');
    const short: Line[] = [...before, [2, 'read 1', 600, 700, 'info']];
    expect(check(short).summary).toBe(
      'the history ends 0.2 s after the last heal, before a response was due',
    );
    const late: Line[] = [...before, [2, 'read 1', 1900, 2000]];
    expect(check(late).summary).toBe('no operation was invoked in the 1 s after the last heal');
    for (const list of [[], before, short, late]) expect(check(list).valid).toBe('unknown');
  });
});

/** One operation every 100 ms in the interval, each from a process of its own and 50 ms long. */
function every100Ms(what: string, fromMs: number, toMs: number, outcome: Line[4] = 'ok'): Line[] {
  const times = Array.from({ length: (toMs - fromMs) / 100 }, (_, i) => fromMs + 100 * i);
  return times.map((ms) => [2 * ms + Number(what.startsWith('read')), what, ms, ms + 50, outcome]);
}
const reads = (fromMs: number, toMs: number, outcome?: Line[4]) =>
  every100Ms('read 1', fromMs, toMs, outcome);

describe('while no fault is active', () => {
  it.each(['info', 'fail'] as const)('a system that stops responding (%s) is invalid', (outcome) => {
    const result = check([...reads(0, 500), ...reads(500, 2000, outcome)], []);
    expect(result.valid).toBe(false);
    expect(result.anomalies).toMatchObject([{ type: 'unavailable', detail: { sinceMs: 500, asked: 15 } }]);
    expect(result.summary).toBe(
      'no successful response for 1.45 s from 0.5 s on, with no fault active (15 operations invoked)',
    );
  });

  it('an outage is invalid from the bound on, even if the system comes back', () => {
    const outage = (ms: number) => [
      ...reads(0, 500),
      ...reads(500, 500 + ms, 'info'),
      ...reads(500 + ms, 3000),
    ];
    expect(check(outage(900), []).valid).toBe(true);
    expect(check(outage(1000), []).valid).toBe(false);
  });

  it('an outage counts before, between and after faults, but not during one', () => {
    const list = [...reads(0, 2000), ...reads(2000, 3500, 'info'), ...reads(3500, 6000)];
    expect(check(list, [faultOf(4000, 4100)]).valid).toBe(false);
    expect(check(list, [faultOf(100, 200), faultOf(4000, 4100)]).valid).toBe(false);
    expect(check(list, [faultOf(100, 200)]).valid).toBe(false);
    expect(check(list, [faultOf(2000, 3000)]).valid).toBe(true);
    expect(check(list, [faultOf(2700, 2800)]).valid).toBe(true);
    expect(check(list, [faultOf(100, 3000), faultOf(200, 300)]).valid).toBe(true);
  });

  it('a failure to recover is invalid even if a later fault revives the system', () => {
    const list = [...reads(0, 100), ...reads(100, 2000, 'info'), ...reads(2000, 4000)];
    const result = check(list, [faultOf(100, 500), faultOf(1900, 2000)]);
    expect(result.summary).toBe(
      'no successful response within 1 s of the heal at 0.5 s (11 operations invoked)',
    );
    expect(check(list, [faultOf(100, 1000), faultOf(1900, 2000)]).valid).toBe(true);
  });

  it('recovery is timed from the TCP retransmission that was pending at the heal', () => {
    const list = [...reads(0, 100), ...reads(100, 2000, 'info'), ...reads(2000, 4000)];
    const healed = (retransmitsAtMs) => [{ ...faultOf(100, 500), evidence: { retransmitsAtMs } }];
    expect(check(list, healed(1500)).valid).toBe(true);
    expect(check(list, healed(600))).toMatchObject({
      valid: false,
      summary: expect.stringContaining('the end of the fault and its network timeouts'),
    });
  });

  it('a function that hangs is invalid, but one that is rejected or comes back is not', () => {
    const writes = (outcome: Line[4]) => [
      ...reads(0, 3000),
      ...every100Ms('write 1', 0, 500),
      ...every100Ms('write 1', 500, 2500, outcome),
    ];
    expect(check(writes('info'), []).anomalies).toMatchObject([
      { type: 'partly-unavailable', detail: { f: 'write', sinceMs: 500 } },
    ]);
    const cutShort = contextOf({ isCutShort: true });
    expect(availability({ boundMs: 1000 }).check(historyOf(lines(writes('info'))), cutShort).valid).toBe(
      true,
    );
    expect(check(writes('fail'), []).valid).toBe(true);
    expect(check([...writes('info'), ...every100Ms('write 1', 2500, 2600)], []).valid).toBe(true);
  });

  it('idle clients, slow operations and an empty queue are no outage', () => {
    expect(check([...reads(0, 500), ...reads(5000, 5200, 'info'), ...reads(5200, 5500)], []).valid).toBe(
      true,
    );
    const slow: Line[] = [1, 2, 3].map((process) => [process + 5000, 'read 1', 500, 4000]);
    expect(check([...reads(0, 500), ...slow], []).valid).toBe(true);
    const empty = lines(every100Ms('dequeue', 500, 5000, 'fail')).map((op) => ({ ...op, error: 'empty' }));
    const history = historyOf([...lines(reads(0, 500)), ...empty]);
    expect(availability({ boundMs: 1000 }).check(history, contextOf()).valid).toBe(true);
  });

  it('a stall at the end that is shorter than the bound is unknown', () => {
    expect(check([...reads(0, 500), ...reads(500, 800, 'info')], [])).toMatchObject({
      valid: 'unknown',
      summary: expect.stringMatching(
        /^no successful response after 0.45 s \(3 operations invoked\).*--time-limit/,
      ),
    });
    const onlyClient: Line[] = [
      [1, 'read 1', 0, 10],
      [1, 'read 1', 20, 500, 'info'],
    ];
    expect(check(onlyClient, []).valid).toBe('unknown');
    expect(check([...reads(0, 500), ...reads(500, 600, 'info')], []).valid).toBe(true);
  });

  it('an outage is not reported if the history has faults without fault records', () => {
    const history = History.of(historyOf(lines([...reads(0, 500), ...reads(500, 2000, 'info')])));
    for (const type of ['invoke', 'info'] as const)
      history.append({ type, process: 'nemesis', f: 'stop', value: null, timeNs: 2e9 });
    expect(availability({ boundMs: 1000 }).check(history, contextOf()).valid).toBe(true);
  });
});
