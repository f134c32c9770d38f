/** `faultline check` on the cases of fixtures/histories that are read from files. */
import { cpSync } from 'node:fs';
import { it } from 'vitest';
import { CASES, expectOutcome } from './history-cases.ts';
import { InProcessUser } from './in-process.ts';

it.each(CASES.filter(({ stdin }) => stdin === undefined))('check $name', async (spec) => {
  const user = new InProcessUser();
  cpSync(spec.dir, user.dir, { recursive: true });
  expectOutcome(spec, await user.run(spec.args.join(' ')));
});
