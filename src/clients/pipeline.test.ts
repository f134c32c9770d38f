import { expect, it, onTestFinished, vi } from 'vitest';
import { Pipeline } from './pipeline.ts';

it('a repeated read has the whole wait again only if an effect has arrived', async () => {
  vi.useFakeTimers();
  onTestFinished(() => vi.useRealTimers());
  const effects = [];
  const link = { attempt: async () => ({ completion: { type: 'ok', value: effects }, isFinished: true }) };
  const pipeline = new Pipeline({ wait: '2m' });
  async function readDurationS() {
    const startMs = Date.now();
    await Promise.all([pipeline.perform(link, { f: 'effects' }, {}), vi.runAllTimersAsync()]);
    return (Date.now() - startMs) / 1000;
  }
  for (const value of [0, 1]) await pipeline.perform(link, { f: 'submit', value }, {});
  expect([await readDurationS(), await readDurationS()]).toEqual([121, 31]);
  effects.push(0);
  expect(await readDurationS()).toBe(121);
});
