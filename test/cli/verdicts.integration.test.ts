/** The entry points give the same verdict on a run that the watchdog or a signal ends. */
import { expect, it } from 'vitest';
import { nightly, scaled } from '../tiers.ts';
import { entryPoints } from './entry-points.ts';
import { faultline, LIBRARY, node, register, SPIN, started } from './faulty-register.ts';
import { User } from './user.ts';

// In CI, hangs.realtime.test.ts and io-errors.integration.test.ts cover the other commands.
const ALL = ['test', 'soak', 'suite'];

it.each(scaled(['soak'], ALL))('a hung scenario is invalid in %s', async (name) => {
  const { files, words } = entryPoints('none', 1)[name];
  const { stdout, stderr, exitCode } = await faultline(
    new User({ 't.mjs': register(SPIN), ...files }),
    words,
  );
  expect([JSON.parse(stdout || '{}').valid, exitCode], stderr).toEqual([false, 1]);
  expect(stdout).toMatch(/the target hung/);
});

nightly(() => {
  it.each(['run', 'soak'])("a hung scenario is invalid in the library's %s", async (name) => {
    const script = `import { ${name} } from '${LIBRARY}';
      console.log(JSON.stringify(await ${name}({ target: './t.mjs', nemeses: ['none'], timeLimitS: 1 })));`;
    const user = new User({ 't.mjs': register(SPIN), 'script.mjs': script });
    const { stdout, stderr } = await node(user, ['script.mjs']);
    expect(JSON.parse(stdout || '{}').valid, stderr).toBe(false);
    expect(stdout).toMatch(/the target hung/);
  });
});

it.each(scaled(['suite'], ALL))('an interrupted scenario is unknown in %s', async (name) => {
  const { files, words } = entryPoints('none', 20_000)[name];
  const user = new User({ 't.mjs': register(), ...files });
  const running = user.start(words);
  await started(user);
  running.kill('SIGTERM');
  const { stdout, stderr, exitCode } = await running;
  expect([JSON.parse(stdout || '{}').valid, exitCode], stderr).toEqual(['unknown', 2]);
  expect(stdout).toMatch(/interrupted/);
});
