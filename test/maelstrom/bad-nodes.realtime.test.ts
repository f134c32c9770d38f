/** Nodes that break the limits of the protocol on time and on rate. */
import { describe, expect, it } from 'vitest';
import { IS_LINUX, onLinux } from '../platform.ts';
import { expectRejected, INIT, processesOf, TEST, userWith } from './bad-nodes.ts';

describe.runIf(IS_LINUX)(onLinux('a node that'), () => {
  it('ignores init may only be slow, so the verdict is unknown', async () => {
    const user = userWith('wait');
    const { exitCode, stdout } = await user.run(`${TEST} --start-timeout 3`);
    expect(stdout).toMatch(
      /node n\d did not reply to init within 3 s.*stderr: my last words.*--start-timeout/,
    );
    expect(exitCode).toBe(2);
    expect(processesOf(user)).toEqual([]);
  });

  it('floods stdout with messages', () =>
    expectRejected(`${INIT}\nyes "$(say c99 {})"`, /flood: node n\d flooded standard output/));
});
