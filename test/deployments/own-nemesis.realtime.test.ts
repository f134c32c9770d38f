/** A user's nemesis on real processes, and against the simulator's watchdog. */
import { describe, expect, it, vi } from 'vitest';
import docker from '../../src/deployments/docker.ts';
import netns from '../../src/deployments/netns.ts';
import { nightly } from '../tiers.ts';
import { commandTest, nemesisFile, runNemesis } from './own-nemesis.ts';

const { available, reason } = await netns.available();
const engine = await docker.available();

describe.runIf(available)(available ? 'netns' : `netns: NOT TESTED, ${reason}`, () => commandTest('netns'));

nightly(() => {
  describe('local', () => commandTest('local'));
  describe.runIf(engine.available)(engine.available ? 'docker' : `docker: NOT TESTED, ${engine.reason}`, () =>
    commandTest('docker'),
  );

  it.each([
    ['local', 'await new Promise(() => {})', 'did not finish within 0.1 s'],
    ['sim', 'for (;;);', 'is in an endless loop'],
    ['sim', 'for (;;) await null;', 'is in an endless loop'],
  ])('on %s, a nemesis is blamed for %s', async (on, code, message) => {
    vi.stubEnv('FAULTLINE_HANG_TIMEOUT', '4');
    const nemesis = nemesisFile(`async () => { ${code} }`, { timeoutMs: 100 });
    const { valid, reasons } = await runNemesis(nemesis, { on });
    expect(valid).toBe('unknown');
    expect(reasons.join()).toContain(`the operation "inject" of the nemesis "once" ${message}`);
  });
});
