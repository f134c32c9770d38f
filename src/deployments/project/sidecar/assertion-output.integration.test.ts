import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { scratchDirectory } from '../../../../test/setup/scratch.ts';
import { AssertionOutput } from './assertion-output.ts';

async function linesOf(script: string): Promise<string[]> {
  const directory = join(scratchDirectory('faultline-output-'), 'node');
  const lines: string[] = [];
  const output = new AssertionOutput(directory, (line) => lines.push(line));
  onTestFinished(() => output.close());
  await output.open('command.jsonl');
  await execa('sh', ['-ec', script], { env: { OUT: join(directory, 'command.jsonl') } });
  await output.finish('command.jsonl');
  return lines;
}

it('loses nothing of writers that truncate the file in turn', async () => {
  const lines = await linesOf('for i in $(seq 50); do echo "{\\"i\\":$i}" > "$OUT"; done');
  // Each writer has its own file, and lines are in order only within a file.
  expect(lines.sort()).toEqual(Array.from({ length: 50 }, (_, i) => `{"i":${i + 1}}`).sort());
});

it('loses nothing of writers that are open together, each at its own offset', async () => {
  const script = `exec 3>"$OUT" 4>"$OUT"; echo '{"a":1}' >&3; echo '{"b":100}' >&4; echo '{"a":2}' >&3`;
  expect((await linesOf(script)).sort()).toEqual(['{"a":1}', '{"a":2}', '{"b":100}']);
});

it('reports a possible loss if two writers do get one file, unless both append', async () => {
  const twice = (how: string) =>
    linesOf(`file=$(readlink -f "$OUT"); echo '{"a":1}' ${how} "$file"; echo '{"a":2}' ${how} "$file"`);
  expect(await twice('>')).toContainEqual(expect.stringContaining('assertions may be lost'));
  expect(await twice('>>')).toEqual(['{"a":1}', '{"a":2}']);
});
