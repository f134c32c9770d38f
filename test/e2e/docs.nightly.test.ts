/** The worked example of the guide also passes on real processes. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';

it('the worked example survives the kill of a real process', async () => {
  const user = new InProcessUser({
    'my-target.ts': readFileSync(new URL('../fixtures/my-target.ts', import.meta.url)),
    'kill.yaml': '- { at: 1, fault: kill, on: n1, for: 0.5 }',
  });
  // Every client waits for the killed node, and must time out within the recovery period.
  const options =
    '--schedule kill.yaml --on local --time-limit 3 --recovery 4 --op-timeout 2 --seed 1 --no-report --json';
  const { exitCode, stdout, stderr } = await user.run(`test ./my-target.ts ${options}`);
  expect(exitCode, stdout + stderr).toBe(0);
  expect(JSON.parse(stdout).faults).toContainEqual(
    expect.objectContaining({ nemesis: 'kill', effectCount: 1 }),
  );
});
