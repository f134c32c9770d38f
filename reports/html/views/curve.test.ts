import { expect, it } from 'vitest';
import type { Cause } from '../../../src/index.ts';
import { curveOf } from './curve.ts';

function causeOf(curve: Cause['curve'], decided: Cause['decided'] = null): Cause {
  return { summary: '', findings: [], curve, decided, story: { lanes: [], leftOut: 0, rows: [] } };
}

it('spans 0 to 100 %, and omits unmeasured points', () => {
  const curve = [0, 50, 100].map((atMs) => ({ atMs, failing: atMs / 10, futures: 10 }));
  const drawn = curveOf(
    causeOf([...curve, { atMs: 200, failing: 0, futures: 0 }], { fromMs: 99, toMs: 99 }),
  )!;
  expect(drawn.line).toBe('M64 156L329 90L594 24');
  expect(drawn.decided).toMatchObject({ side: 'before', path: expect.stringContaining('h6') });
});

it('is not drawn without measurements', () => {
  expect(curveOf(causeOf([]))).toBeNull();
  expect(curveOf(causeOf([{ atMs: 5, failing: 0, futures: 0 }]))).toBeNull();
});
