/** The command line, the library and a suite give the same verdict. */
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { run, soak, type Tested } from '../../src/api/testing.ts';
import { entryPoints } from './entry-points.ts';
import { register } from './faulty-register.ts';
import { InProcessUser } from './in-process.ts';
import { FORGETFUL } from './modules.ts';

const SCENARIOS = [
  { name: 'valid', target: register(), nemesis: 'pause', valid: true, exitCode: 0 },
  { name: 'invalid', target: FORGETFUL, nemesis: 'none', valid: false, exitCode: 1 },
  // One node cannot be partitioned.
  {
    name: 'unknown',
    target: register(),
    nemesis: 'pause,partition',
    valid: 'unknown',
    exitCode: 2,
    says: /partition/,
  },
];
const LIBRARY = { run, soak: (tested: Tested) => soak({ ...tested, seeds: 2 }) };

/** Calls the library as a script in the target's directory would. */
function callLibrary(name: string, target: string, options: Omit<Tested, 'target'>) {
  const previous = process.cwd();
  process.chdir(new InProcessUser({ 't.mjs': target }).dir);
  onTestFinished(() => process.chdir(previous));
  return LIBRARY[name]({ target: './t.mjs', ...options });
}

describe.each(SCENARIOS)('a scenario that is $name', ({ target, nemesis, valid, exitCode, says }) => {
  it.each(Object.entries(entryPoints(nemesis, 1)))(`is ${valid} in %s`, async (_, { files, words }) => {
    const result = await new InProcessUser({ 't.mjs': target, ...files }).run(words);
    expect([JSON.parse(result.stdout).valid, result.exitCode], result.stderr).toEqual([valid, exitCode]);
    if (says !== undefined) expect(result.stdout).toMatch(says);
  });

  it.each(Object.keys(LIBRARY))(`is ${valid} in the library's %s`, async (name) => {
    const outcome = await callLibrary(name, target, { nemeses: nemesis.split(','), timeLimitS: 1 });
    expect(outcome.valid).toBe(valid);
    if (says !== undefined) expect(outcome.reasons.join()).toMatch(says);
  });
});

it.each(Object.keys(LIBRARY))("an interrupted scenario is unknown in the library's %s", async (name) => {
  const stop = new AbortController();
  vi.stubGlobal('interruptTest', () => stop.abort());
  const options = { nemeses: ['none'], timeLimitS: 20_000, signal: stop.signal };
  const { valid, reasons } = await callLibrary(name, register('interruptTest();'), options);
  expect(valid).toBe('unknown');
  expect(reasons.join()).toMatch(/interrupted/);
});
