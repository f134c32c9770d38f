import { expect, it } from 'vitest';
import { collidingNames } from './key-names.ts';

it('keeps the whole key in its colliding name, so that different keys stay different', () => {
  const nameOf = collidingNames();
  for (const key of ['key-10', 'key-11']) expect(nameOf(key).slice(0, -3)).toBe(`${key}/`);
});
