/** A Node program gets the variables and options of its `#!` line, on real processes and in the simulator. */
import { execFileSync } from 'node:child_process';
import { chmodSync, copyFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { commandLineOf } from '../../src/deployments/maelstrom/program.ts';
import { InProcessUser } from '../cli/in-process.ts';

const SHOW = "console.log([process.env.MODE, ...process.execArgv].join('|'));";

it.each([
  ['MODE="a b" node', 'node.mjs', 0o755, 'a b'],
  ['MODE=a node --no-warnings', 'node.mjs', 0o644, 'a|--no-warnings'],
  ['-u OTHER MODE=a node', 'node.ts', 0o755, 'a'],
])('env -S %s starts a real %s with the mode %d', async (line, name, mode, expected) => {
  const { dir } = new InProcessUser({ [name]: `#!/usr/bin/env -S ${line}\n${SHOW}` });
  const program = path.join(dir, name);
  chmodSync(program, mode);
  const [file, ...args] = await commandLineOf({ program, args: [] }, dir, copyFileSync);
  expect(execFileSync(file, args, { encoding: 'utf8' })).toBe(`${expected}\n`);
});

it.each([
  ['MODE="a b" node --no-warnings', /not JSON: a b\|--no-warnings;/],
  ['node --jitless', /#! line cannot be simulated: the option --jitless .*--on local/],
  ['-C /tmp node', /#! line cannot be simulated: .* -C /],
])('the simulator follows env -S %s, or says why not', async (line, expected) => {
  const user = new InProcessUser({ 'node.mjs': `#!/usr/bin/env -S ${line}\n${SHOW}` });
  const { stdout, stderr } = await user.run('maelstrom test -w echo --bin node.mjs --on sim --no-report');
  expect(stdout + stderr).toMatch(expected);
});
