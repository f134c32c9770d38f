import { describe, expect, it } from 'vitest';
import { historyOf, type OpSpec } from '../testing/history.ts';
import plugin from './index.ts';

describe('the suggestion', () => {
  const suggest = (specs: readonly OpSpec[]) => plugin.suggest!(historyOf(specs));
  const op = (
    f: string,
    value: unknown = null,
    output: unknown = value,
    more: Partial<OpSpec> = {},
  ): OpSpec => ({
    process: 1,
    f,
    value,
    output,
    fromMs: 0,
    toMs: 1,
    ...more,
  });
  const next = (specs: OpSpec): OpSpec => ({ ...specs, fromMs: 2, toMs: 3 });

  it('recognizes registers, maps, locks and stacks by their operations', () => {
    expect(suggest([op('write', 1)])).toEqual({ model: 'cas-register' });
    const refused = op('cas', [1, 2], [1, 2], { outcome: 'fail', error: 'precondition-failed' });
    expect(suggest([refused])).toEqual({ model: 'cas-register', failObserves: true });
    expect(suggest([op('write', { x: 1 })])).toEqual({ model: 'multi-register' });
    expect(suggest([op('get', 'a', ''), next(op('put', ['a', 'x']))])).toEqual({ model: 'kv' });
    const scan = next(op('range', ['a', 'z'], []));
    expect(suggest([{ ...refused, value: ['a', 1, 2] }, scan])).toEqual({ model: 'kv', failObserves: true });
    expect(suggest([op('acquire')])).toEqual({ model: 'mutex' });
    expect(suggest([op('push', 1), next(op('pop', null, 1))])).toEqual({ model: 'stack' });
  });

  it('defers to more specific checkers', () => {
    expect(suggest([op('acquire', null, 7)])).toBeUndefined();
    expect(suggest([op('write', 1), next(op('read', null, [1]))])).toBeUndefined();
    expect(suggest([op('read', null, 1)])).toBeUndefined();
    expect(suggest([op('enqueue', 1)])).toBeUndefined();
    expect(suggest([])).toBeUndefined();
  });
});
