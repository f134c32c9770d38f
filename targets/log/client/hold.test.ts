import { expect, it, vi } from 'vitest';
import { refused } from '../requests.ts';
import { Hold } from './hold.ts';
import type { Link } from './link.ts';

it.each([
  ['fenced', true],
  ['unknown', false],
])('a commit that is refused is %s where every attempt was answered: %s', (outcome, isCertain) => {
  const ask: Link['ask'] = (_whom, _request, answered) => answered(refused('fenced'), isCertain);
  const topics = { partitions: 1, copies: 1, cleanup: 'delete' } as const;
  const hold = new Hold({ env: { id: 'c1' }, ask } as Link, { group: 'g', topics });
  const done = vi.fn();
  hold.commit({ partition: 1, offset: 1, generation: 1 }, done);
  expect(done).toHaveBeenCalledExactlyOnceWith(outcome);
});
