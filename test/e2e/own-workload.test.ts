/** A user's own workloads, checkers and errors, in the simulator. */
import { describe, expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { FILES, REJECTION, SHORT } from './dispenser.ts';

describe.concurrent("a user's workload", () => {
  it('is loaded from its own file, and its client is found by name', async () => {
    const answer = await new InProcessUser(FILES).runJson(
      `test ./dispenser.mjs --workload ./tickets.mjs ${SHORT}`,
    );
    expect(answer).toMatchObject({ valid: true, exitCode: 0 });
  });

  it('can be part of the target, and its invariant and model find a bug, again in the stored run', async () => {
    const user = new InProcessUser(FILES);
    const { reasons, exitCode } = await user.runJson(`test ./inline.mjs --set trouble=repeat ${SHORT}`);
    expect(reasons).toEqual(['distinct: ticket 8 twice', expect.stringMatching(/^linearizable: /)]);
    expect(exitCode).toBe(1);
    expect(await user.runJson('check latest')).toMatchObject({ valid: false, exitCode: 1 });
  });

  it('is requested by name if the target has only its client', async () => {
    const { error, exitCode } = await new InProcessUser(FILES).runJson('test ./dispenser.mjs');
    expect(error?.message).toMatch(/unknown workload "tickets".*"workloads".*--workload/);
    expect(exitCode).toBe(254);
  });
});

describe.concurrent("an error in the user's code", () => {
  it.each([
    ['inline.mjs --set trouble=reject-and-repeat', 1, [/^distinct/, /^linearizable/, REJECTION]],
    ['generator.mjs', 2, [/^user-code: the run was stopped .*null.*generator\.mjs:3:\d+/]],
    ['checker.mjs', 2, [/^mine: .*null.*checker\.mjs:3:\d+/, /^void: .*result must be an object/]],
  ])('in %s ends with a verdict and its position', async (words, exitCode, reasons) => {
    const answer = await new InProcessUser(FILES).runJson(`test ./${words} ${SHORT}`);
    expect(answer).toMatchObject({ exitCode, reasons: reasons.map((each) => expect.stringMatching(each)) });
  });

  it('before the run starts is bad input', async () => {
    const { error, exitCode } = await new InProcessUser(FILES).runJson(`test ./factory.mjs ${SHORT}`);
    expect(error?.message).toMatch(/^error in your code: .*null.*factory\.mjs:3:\d+/);
    expect(exitCode).toBe(254);
  });
});
