import { expect, it } from 'vitest';
import { transferLines } from './transfer.ts';

it('says that no real run had a failover, although one of them failed in another way', () => {
  const untestedFailover = { faultMs: 5000, sharesSourceAddress: true, command: 'COMMAND' };
  const runOf = (outcome, valid, notes) => {
    const result = { valid, scenario: { seed: 1, nemeses: [] }, ...notes };
    return { form: 'plan', outcome, run: { result } };
  };
  const runs = [runOf('passed', true, { untestedFailover }), runOf('other', false)];
  const transfer = { runs, on: 'local', failure: { type: 'lost' }, planned: 2, isObservable: true };
  expect(transferLines(transfer, {}).join('\n')).toMatch(
    /^No run had a failover: .* comes from 127\.0\.0\.1/m,
  );
});
