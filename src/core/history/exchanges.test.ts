import { describe, expect, it } from 'vitest';
import { boundedExchanges, EXCHANGE_CHARS_MAX, EXCHANGES_PER_OP_MAX, ExchangeLog } from './exchanges.ts';

describe('the exchanges of a history', () => {
  it('are retained for the first and the latest operations when the room is full', () => {
    const log = new ExchangeLog(500);
    const indices = Array.from({ length: 100 }, (_, i) => i);
    for (const i of indices) log.add(i, [{ request: `GET /${i}`, response: '200' }]);
    expect(indices.filter((i) => log.at(i) !== undefined)).toEqual([0, 1, 98, 99]);
    expect(log.at(99)).toEqual([{ request: 'GET /99', response: '200' }]);
  });

  it('are limited in number and length, and ignored if they have another shape', () => {
    const bounded = boundedExchanges(Array(50).fill({ request: 'x'.repeat(9000), response: '' }))!;
    expect(bounded).toHaveLength(EXCHANGES_PER_OP_MAX);
    expect(bounded[0]!.request).toHaveLength(EXCHANGE_CHARS_MAX);
    for (const other of ['orders', [null, { request: 1 }], {}])
      expect(boundedExchanges(other)).toBeUndefined();
  });
});
