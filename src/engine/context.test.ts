import { expect, it, vi } from 'vitest';
import { oncePerSeries, RunSeries } from '../core/run-series.ts';
import { inSeries, quietContext } from './context.ts';

it('a step runs once per series and key, and again after a failure', async () => {
  const series = new RunSeries();
  await expect(oncePerSeries(series, ['a'], () => Promise.reject(new Error('no')))).rejects.toThrow('no');
  let count = 0;
  const step = (owner, key) => oncePerSeries(owner, [key], async () => ++count);
  const results = [await step(series, 'a'), await step(series, 'b'), await step(series, 'a')];
  expect([...results, await step(undefined, 'a')]).toEqual([1, 2, 1, 3]);
});

it('a series removes what it has shared after an error, and a failed removal is only a note', async () => {
  const [note, remove] = [vi.fn(), vi.fn().mockRejectedValue(new Error('engine lost'))];
  const work = async ({ series }) => {
    await series.shared('key', async () => 'pool', remove);
    throw new Error('seed failed');
  };
  await expect(inSeries(quietContext(undefined, note), work)).rejects.toThrow('seed failed');
  expect(remove.mock.calls).toEqual([['pool']]);
  expect(note.mock.calls).toEqual([[expect.stringContaining('engine lost')]]);
});

it('overlapping runs share a value that is still being made, but not its failure', async () => {
  const series = new RunSeries(true);
  let count = 0;
  const make = async () => (++count === 1 ? Promise.reject(new Error('no')) : count);
  const results = await Promise.allSettled([1, 2, 3].map(() => series.shared('key', make)));
  expect(results.map((each) => each.value)).toEqual([undefined, 2, 2]);
});
