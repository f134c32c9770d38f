/** The published anomalies of third-party servers show in the simulator too, and their controls are valid. */
import { describe, expect, it } from 'vitest';
import { missingPrograms } from '../../src/deployments/linux/programs.ts';
import { whyNoAddon } from '../../src/runtimes/native/tracer/addon.ts';
import { faultline } from '../contract/faultline.ts';

const RUN_MS_MAX = 600_000;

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
  const run = (command, file) =>
    faultline(
      `${command} --config targets/external/${server}/${file}.yaml --on sim -r 30 --no-report`.split(' '),
    );

  it(`has the finding ${finding}, which replays`, { timeout: RUN_MS_MAX }, async () => {
    const { exitCode, stdout, stderr } = await run('soak --seeds 10 --jobs 1', `findings/${finding}`);
    expect(exitCode, stdout + stderr).toBe(1);
    expect(stdout).toMatch(anomaly);
    expect(stdout).toContain('same trace hash');
  });

  it(`passes the control ${control}`, { timeout: RUN_MS_MAX }, async () => {
    const { exitCode, stdout, stderr } = await run('test --seed 1', `controls/${control}`);
    expect(exitCode, stdout + stderr).toBe(0);
  });
});
