import { expect, it } from 'vitest';
import { throttlingProgress } from './progress-throttle.ts';

const reading = (charCount) => ({ type: 'reading', progress: { lineCount: 1, charCount } });

it('keeps the parent nearly up to date with few messages, and exactly so before the check', () => {
  const sent = [];
  const send = throttlingProgress((message) => sent.push(message));
  for (const fileChars of [5000, 300])
    for (let count = 1; count <= fileChars; count++) {
      send(reading(count));
      expect(Math.abs(1 - sent.at(-1).progress.charCount / count)).toBeLessThan(0.05);
    }
  send({ type: 'checking' });
  expect(sent.slice(-2)).toEqual([reading(300), { type: 'checking' }]);
  expect(sent.length).toBeLessThan(250);
});
