import { describe, expect, it } from 'vitest';
import { echo } from './echo.ts';
import { contextOf, faultOf, historyOf, type OpSpec } from './testing/history.ts';

const GOOD: OpSpec = { process: 0, f: 'echo', value: 'a', fromMs: 0, toMs: 1 };
const other = (fields: Partial<OpSpec>) =>
  historyOf([GOOD, { ...GOOD, process: 1, fromMs: 2, toMs: 3, ...fields }]);

describe('echo', () => {
  it("accepts the payload, bare or in the reply's body", () => {
    const history = other({ output: { type: 'echo_ok', echo: 'a' } });
    expect(echo().check(history, contextOf())).toMatchObject({ valid: true, stats: { echoed: 2 } });
  });

  it('reports a changed payload', () => {
    expect(echo().check(other({ output: 'b' }), contextOf()).anomalies).toEqual([
      {
        type: 'wrong-echo',
        message: 'process 1\'s echo (op 2) sent "a" and received "b"',
        mismatch: {
          subject: "the result of process 1's echo (op 2)",
          expected: { kind: 'value', value: 'a' },
          observed: { kind: 'value', value: 'b' },
        },
        ops: [2],
      },
    ]);
  });

  it('reports a timeout, unless there were faults other than partitions, or the run was cut short', () => {
    const timedOut = other({ outcome: 'info', error: 'timeout' });
    expect(echo().check(timedOut, contextOf()).anomalies).toMatchObject([{ type: 'no-echo', ops: [2] }]);
    expect(echo().check(timedOut, contextOf({ faults: [faultOf(1, 4)] })).valid).toBe(false);
    const kill = { ...faultOf(1, 4), nemesis: 'kill' };
    expect(echo().check(timedOut, contextOf({ faults: [kill] })).valid).toBe(true);
    expect(echo().check(other({ outcome: 'info', error: 'run-ended' }), contextOf()).valid).toBe(true);
  });
});
