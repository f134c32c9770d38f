/** A container's log across interruptions and restarts. */
import { Readable } from 'node:stream';
import { expect, it, vi } from 'vitest';
import { PodContainerLog } from './container-log.ts';

const entry = (fraction, text) => `2026-01-01T00:00:01${fraction}Z ${text}\n`;
const running = (restartCount) => ({ restartCount, containerID: `c${restartCount}`, state: { running: {} } });

it('neither loses nor repeats a line', async () => {
  const first = [entry('', 'a'), entry('.5', 'b'), entry('.5', 'b'), entry('.500000001', 'last words')];
  const second = [entry('.7', 'restarted'), entry('.8', 'at the end')];
  async function* broken() {
    yield* [...first.slice(0, 2), first[2].slice(0, -2)];
    throw new Error('reset');
  }
  const responses = [broken(), first, second.slice(0, 1), second];
  const [lines, queries] = [[], []];
  const log = new PodContainerLog(running(0), {
    async open(query) {
      queries.push(query.replace('timestamps=true&sinceTime=', ''));
      return Readable.from(responses.shift());
    },
    onLine: (line) => lines.push(line),
  });
  await vi.waitUntil(() => lines.length === 2, { interval: 1 });
  log.update(running(1));
  await vi.waitUntil(() => lines.length === 5, { interval: 1 });
  await log.finish();
  expect(lines).toEqual(['a', 'b', 'b', 'last words', 'restarted', 'at the end']);
  const since = '2026-01-01T00:00:01Z';
  expect(queries.slice(1)).toEqual([`${since}&previous=true`, `${since}&follow=true`, since]);
});
