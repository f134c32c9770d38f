/** Nodes that break the limits of the protocol on time and on rate. */
import { describe, expect, it, vi } from 'vitest';
import { Router } from '../../src/deployments/maelstrom/router.ts';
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

  it('floods stdout with messages', async () => {
    // A busy machine cannot read lines as fast as the rate limit, so the test stops that limit's clock.
    const { attach } = Router.prototype;
    vi.spyOn(Router.prototype, 'attach').mockImplementation(function (id, create) {
      return attach.call(this, id, (env) => create({ ...env, monotonic: () => 0 }));
    });
    await expectRejected(`${INIT}\nyes "$(say c99 {})"`, /flood: node n\d flooded standard output/);
  });
});
