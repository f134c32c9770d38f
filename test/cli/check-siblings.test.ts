/** `check` gives the checker `siblings` the functions of a file under their own names. */
import { expect, it } from 'vitest';
import { InProcessUser } from './in-process.ts';

it('finds a false sibling in a file whose functions could also be those of a key-value store', async () => {
  const calls = [
    ['remove', {}],
    ['write', { value: 1 }],
    ['write', { value: 2, over: [1] }],
    ['write', { value: 3, over: [2] }],
    ['read', null, [1, 3]],
  ];
  const lines = calls
    .flatMap(([f, value, result = value]) => [
      { type: 'invoke', f, value },
      { type: 'ok', f, value: result },
    ])
    .map((event, time) => JSON.stringify({ ...event, process: 0, key: 0, time }));
  const user = new InProcessUser({ 'h.jsonl': lines.join('\n') });
  const { exitCode, stdout } = await user.run('check h.jsonl --checker siblings --time-unit ms');
  expect(exitCode).toBe(1);
  expect(stdout).toContain('1 beside 3, which had replaced it through a chain');
});
