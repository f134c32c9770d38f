/**
 * Every file directly in `programs` runs on real Node and in the simulator, and must print the same and end
 * with the same status. A first line `// cases: a b` runs it once per case, which is its argument.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { inSimulator, onRealNode } from './harness.ts';

const DIRECTORY = fileURLToPath(new URL('./programs/', import.meta.url));

const runs = readdirSync(DIRECTORY)
  .filter((name) => /\.[cm]js$/.test(name))
  .flatMap((name) => {
    const cases = /^\/\/ cases: (.*)/.exec(readFileSync(DIRECTORY + name, 'utf8'))?.[1]?.split(' ');
    return (cases?.map((each) => [each]) ?? [[]]).map((args) => ({ name, args }));
  });

describe('a program observes the same on real Node and in the simulator:', () => {
  it.each(runs)('$name $args', async ({ name, args }) => {
    const real = await onRealNode(DIRECTORY + name, args);
    expect(real.stdout, real.stderr).not.toBe('');
    const simulated = await inSimulator(DIRECTORY + name, args);
    expect(simulated.stdout, simulated.stderr).toBe(real.stdout);
    expect(simulated.status, simulated.stderr).toBe(real.status);
    // Node reports each of its own deprecations once per process.
    const stderr = simulated.stderr.replace(/^.*Passing a CryptoKey to node:crypto .*\n/m, '');
    expect(await inSimulator(DIRECTORY + name, args)).toEqual({ ...simulated, stderr });
  });
});
