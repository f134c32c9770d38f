/** `faultline explain` on a user's own target. Planted bugs are explained in the nightly tier. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { nightly, scaled } from '../tiers.ts';
import { InProcessUser } from './in-process.ts';

const TIMEOUT_MS = 1_200_000;
/** Enough time for every step, so that the suspects do not depend on the machine. */
const NO_HURRY = '--budget 3600';

nightly(() => {
  it("finds a mistake in the client of a user's own system", { timeout: TIMEOUT_MS }, async () => {
    const correct = readFileSync(new URL('../fixtures/my-target.ts', import.meta.url), 'utf8');
    const user = new InProcessUser({
      'hopeful.ts': correct.replace('if (message.done)', 'if (message.done || this.#id > 3)'),
    });
    const result = await user.runJson('test ./hopeful.ts --time-limit 2 --seed 1 --no-report');
    expect(result).toMatchObject({ valid: false });
    const suspects = (await user.runJson(`explain latest -j 1 ${NO_HURRY}`)).suspects as object[];
    expect(suspects).toContainEqual(
      expect.objectContaining({
        name: 'RegisterClient.onMessage',
        evidence: expect.stringMatching(
          /^With `this.#id > 3` in line \d+ (always false|negated), .* 0\/\d+ new seeds fail instead of 7/,
        ),
      }),
    );
  });
});

it('names a violated assertion, and finds the bug in an unmodified Node server', {
  timeout: TIMEOUT_MS,
}, async () => {
  const example = (name: string) =>
    readFileSync(new URL(`../../examples/http-service/${name}`, import.meta.url), 'utf8');
  const user = new InProcessUser({
    // The bug needs no concurrency, so the check of a described client would stop at it.
    'target.ts': readFileSync(new URL('../fixtures/http-service-target.ts', import.meta.url), 'utf8'),
    'server.mjs': `import { always } from 'faultline';\n${example('server.mjs')}`
      .replace('String(registers[key]) !== expected', 'String(registers[key]) === expected')
      .replace(
        'else {',
        "else {\nalways(expected === null || expected === String(registers[key]), 'compared');",
      ),
  });
  expect(await user.runJson('test ./target.ts --on sim -t 1 --rate 50 --seed 1 --no-report')).toMatchObject({
    valid: false,
  });
  // The sample has a budget of 40 trials. Patches of the program do not count.
  const { stdout } = await user.runHere(`explain latest -j 1 ${NO_HURRY}`, { jobMs: scaled(90_000, 0) });
  expect(stdout).toMatch(/^First violated assertion: always "compared" was false on n1/m);
  expect(stdout).toMatch(
    /1\. server\.mjs:\d+ .*\n +With `String\(registers\[key\]\) === expected` in line \d+ negated/,
  );
});
