import { expect, it } from 'vitest';
import type { Completion, Invocation } from '../src/index.ts';
import rollout from './rollout.ts';
import { checkHistory, runAgainst } from './testing/run-workload.ts';

/** A database that reaches its declared state at once, or one member short. */
function database({ isShort = false } = {}) {
  const accepted: unknown[] = [];
  let generation = 0;
  let wanted = { size: 0, version: '' };
  const observe = () => {
    const names = Array.from({ length: wanted.size }, (_, i) => `db-${i}`);
    const members = names.slice(Number(isShort)).map((name) => [name, wanted.version, true]);
    return { wanted, generation, said: { isReady: !isShort, generation }, members, volumes: names };
  };
  return ({ f, value }: Invocation): Completion => {
    if (f === 'declare') {
      wanted = value as typeof wanted;
      generation++;
    } else if (f === 'submit') {
      if (!accepted.includes(value)) accepted.push(value);
    } else if (f === 'effects') return { type: 'ok', value: accepted.slice() };
    else if (f === 'observe') return { type: 'ok', value: observe() };
    else if (f === 'back-up' || f === 'rebuild') return { type: 'ok' };
    else if (f === 'trail') return { type: 'ok', value: [] };
    return { type: 'ok', value };
  };
}

it('passes a database that reaches its declared state', () => {
  const { valid, results } = checkHistory(rollout, runAgainst(rollout, database()));
  expect(results.rollout).toMatchObject({ valid: true });
  expect(valid).toBe(true);
});

it('finds one that does not', () => {
  const { results } = checkHistory(rollout, runAgainst(rollout, database({ isShort: true })));
  expect(results.rollout).toMatchObject({ valid: false });
});
