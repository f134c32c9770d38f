/** The published anomalies of third-party servers show in the simulator too, and their controls are valid. */
import { describe, expect, it } from 'vitest';
import { missingPrograms } from '../../src/deployments/linux/programs.ts';
import { whyNoAddon } from '../../src/runtimes/native/tracer/addon.ts';
import { faultline } from '../contract/faultline.ts';

const RUN_MS_MAX = 300_000;

describe.each([
  ['redis', 'redis-server', 'everysec', /lost/, 'always'],
  ['etcd', 'etcd', 'serializable-reads', /✗ linearizable/, 'linearizable-reads'],
])('%s in the simulator', (server, program, finding, anomaly, control) => {
  const obstacle =
    whyNoAddon() ?? (missingPrograms([program]).length > 0 ? `it needs ${program}` : undefined);
  if (obstacle !== undefined) {
    it.skip(`NOT TESTED, ${obstacle}`, () => {});
    return;
  }
  const run = (file) =>
    faultline(
      `test --config targets/external/${server}/${file}.yaml --on sim -r 15 -s 1 --no-report`.split(' '),
    );

  it(`has the finding ${finding}, which replays`, { timeout: RUN_MS_MAX }, async () => {
    const { exitCode, stdout, stderr } = await run(`findings/${finding}`);
    expect(exitCode, stdout + stderr).toBe(1);
    expect(stdout).toMatch(anomaly);
    expect(stdout).toContain('same trace hash');
  });

  it(`passes the control ${control}`, { timeout: RUN_MS_MAX }, async () => {
    const { exitCode, stdout, stderr } = await run(`controls/${control}`);
    expect(exitCode, stdout + stderr).toBe(0);
  });
});
