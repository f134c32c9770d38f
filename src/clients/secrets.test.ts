import { expect, it } from 'vitest';
import { Secrets } from './secrets.ts';

it('hides an authorization, but not an author', () => {
  const text = JSON.stringify({ author: 'ann', authorization: 'a', oauth: 'b', authKey: 'c' });
  const masked = JSON.parse(new Secrets({}).mask(text));
  expect(masked).toEqual({ author: 'ann', authorization: '***', oauth: '***', authKey: '***' });
});
