import { expect, it } from 'vitest';
import { RecentTexts } from './recent-texts.ts';
import { utf8Of } from './utf8.ts';

it('returns the right text despite slot collisions and growth', () => {
  const recent = new RecentTexts();
  // The first two have the same hash; the characters of the third are the bytes of the fourth.
  const alike = ['Aa', 'BB', 'Ã©', 'é', '', 'long'.repeat(20)];
  const texts = [...alike, ...Array.from({ length: 50_000 }, (_, i) => `key ${i}`)];
  const wrong = [...texts, ...texts].filter((text) => {
    const bytes = utf8Of(`<${text}>`);
    return recent.of(bytes, 1, bytes.length - 1) !== text;
  });
  expect(wrong).toEqual([]);
});
