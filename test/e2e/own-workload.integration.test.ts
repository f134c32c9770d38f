/** What an error in the user's code does to the process of a command, a worker or the library's caller. */
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { COMMAND, User } from '../cli/user.ts';
import { FILES, REJECTION, SHORT } from './dispenser.ts';

describe("an error in the user's code", () => {
  it('does not end the command', async () => {
    const answer = await new User(FILES).runJson(`test ./inline.mjs --set trouble=reject ${SHORT}`);
    expect(answer).toMatchObject({ exitCode: 2, reasons: [expect.stringMatching(REJECTION)] });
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
