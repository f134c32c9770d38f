import { expect, it } from 'vitest';
import { InputPipe } from './input-pipe.ts';
import { PIPE_BYTES } from './pipe.ts';

it('delivers more than a pipe holds, in order, and only then the end', () => {
  const input = new InputPipe();
  const lines = Array.from({ length: 5 }, (_, i) => `${String(i).repeat(PIPE_BYTES - 7)}é\n`);
  for (const line of lines) input.write(line);
  input.end();
  expect(input.reader.readableBytes).toBeLessThanOrEqual(PIPE_BYTES);
  const chunks = [];
  do chunks.push(input.reader.receive(3000));
  while (chunks.at(-1).length > 0);
  expect(Buffer.concat(chunks).toString()).toBe(lines.join(''));
});
