/** `faultline check` on the cases of fixtures/histories that are read from a pipe. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';
import { it } from 'vitest';
import { CASES, expectOutcome } from './history-cases.ts';
import { COMMAND } from './user.ts';

it.each(CASES.filter(({ stdin }) => stdin !== undefined))('check $name', async (spec) => {
  const input = readFileSync(path.join(spec.dir, spec.stdin!), 'utf8');
  expectOutcome(spec, await execa(process.execPath, [COMMAND, ...spec.args], { input, reject: false }));
});
