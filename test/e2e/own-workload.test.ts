/**
 * A user's own workloads, checkers and errors, in the simulator, through the command line and the library.
 */
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { COMMAND, User } from '../cli/user.ts';

/** A ticket dispenser. `--set trouble=…` makes it repeat a ticket, or makes its code fail. */
const DISPENSER = `import { valueCodec } from 'faultline';
const client = (env, node) => {
  let complete;
  return {
    invoke(op, done) { complete = done; env.send(node, 'next'); },
    onMessage: (_, value) => complete({ type: 'ok', value }),
    close() { complete = () => {}; },
  };
};
export default {
  name: 'dispenser', summary: '', protocol: valueCodec(), nodeCount: 1,
  settings: { trouble: { doc: '', default: 'none' } },
  clients: { tickets: client },
  program(env) {
    let count = 0;
    return { onStart() {}, onMessage(from) {
      if (++count === 5 && env.settings.trouble.includes('reject')) Promise.reject(new Error('boom'));
      env.send(from, count === 9 && env.settings.trouble.includes('repeat') ? 8 : count);
    } };
  },
};`;

const TICKETS = `import { defineWorkload, invariant } from 'faultline';
import { linearizable } from 'faultline/checkers';
const distinct = invariant('distinct', function* (ops) {
  const seen = new Map();
  for (const op of ops.filter(({ outcome }) => outcome === 'ok')) {
    const first = seen.get(op.output);
    if (first) yield { message: 'ticket ' + op.output + ' twice', ops: [first, op] };
    seen.set(op.output, op);
  }
});
const step = (last, op) => (op.outcome === 'info' || op.output === last + 1 ? last + 1 : undefined);
const model = { init: 0, step };
export default defineWorkload({
  name: 'tickets',
  generator: () => () => ({ f: 'take' }),
  checkers: () => [distinct, linearizable({ model })],
});`;

const inline = (overrides: string) => `import target from './dispenser.mjs';
import tickets from './tickets.mjs';
export default { ...target, workloads: [{ ...tickets, ${overrides} }] };`;

const FILES = {
  'dispenser.mjs': DISPENSER,
  'tickets.mjs': TICKETS,
  'inline.mjs': inline(''),
  'generator.mjs': inline('generator: () => ({ timeNs }) => (timeNs < 5e8 ? { f: "take" } : null.f)'),
  'factory.mjs': inline('checkers: () => null.length'),
  'checker.mjs': inline(
    'checkers: () => [{ name: "mine", check: () => null.valid }, { name: "void", check() {} }]',
  ),
};
const SHORT = '-t 1 --rate 30 -s 1 --no-report';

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
  const REJECTION = /^user-code: uncaught error .*: boom, at .*onMessage \(dispenser\.mjs:17:\d+\)/;

  it.each([
    ['inline.mjs --set trouble=reject', 2, [REJECTION]],
    ['inline.mjs --set trouble=reject-and-repeat', 1, [/^distinct/, /^linearizable/, REJECTION]],
    ['generator.mjs', 2, [/^user-code: the run was stopped .*null.*generator\.mjs:3:\d+/]],
    ['checker.mjs', 2, [/^mine: .*null.*checker\.mjs:3:\d+/, /^void: .*result must be an object/]],
  ])('in %s ends with a verdict and its position', async (words, exitCode, reasons) => {
    const answer = await new User(FILES).runJson(`test ./${words} ${SHORT}`);
    expect(answer).toMatchObject({ exitCode, reasons: reasons.map((each) => expect.stringMatching(each)) });
  });

  it('before the run starts is bad input', async () => {
    const { error, exitCode } = await new InProcessUser(FILES).runJson(`test ./factory.mjs ${SHORT}`);
    expect(error?.message).toMatch(/^error in your code: .*null.*factory\.mjs:3:\d+/);
    expect(exitCode).toBe(254);
  });

  it('in the name of an optional field is a warning', async () => {
    const module = "import target from './inline.mjs'; export default { ...target, failpoint: {} };";
    const { stderr, exitCode } = await new User({ ...FILES, 'typo.mjs': module }).run(
      `test ./typo.mjs ${SHORT}`,
    );
    expect(stderr).toMatch(/ignores the field "failpoint" of a target; did you mean "failpoints"\?/);
    expect(exitCode).toBe(0);
  });

  it('does not end a worker process', async () => {
    const words = 'soak ./inline.mjs --set trouble=reject --nemesis none --rate 30 -t 1 --seeds 2 --jobs 2';
    const { stdout, exitCode } = await new User(FILES).run(words);
    expect(stdout).toMatch(/boom, at .*dispenser\.mjs:17/);
    expect(exitCode).toBe(2);
  });

  it("goes to the library run that caused it, while the caller's own errors still end the process", async () => {
    const script = `import { run } from '${new URL('api/testing.js', pathToFileURL(COMMAND))}';
      const test = (trouble) =>
        run({ target: './inline.mjs', settings: { trouble }, timeLimitS: 1, rate: 30 });
      const outcomes = await Promise.all([test('reject'), test('none')]);
      console.log(outcomes.map(({ valid }) => valid).join());
      Promise.reject(new Error('of the caller'));`;
    const cwd = new User({ ...FILES, 'script.mjs': script }).dir;
    const { stdout, stderr, exitCode } = await execa(process.execPath, ['script.mjs'], {
      cwd,
      reject: false,
    });
    expect(stdout, stderr).toBe('unknown,true');
    expect(stderr).toMatch(/Error: of the caller/);
    expect(exitCode).toBe(1);
  });
});
