import { expect, it } from 'vitest';
import { logClause } from './log-line.ts';

it('quotes large integers exactly, and omits empty fields', () => {
  const text = '{"msg":"ignored","sent":2109808675470173190,"received":2109808675470173191,"of":""}';
  expect(logClause({ node: 'n1', timeNs: 0, text })).toBe(
    'at 0.000 s, n1 logged "ignored: sent 2109808675470173190, received 2109808675470173191" (this log line may be unrelated)',
  );
});
