/** A simulated run of a Node program does not depend on what its process has run and cached before. */
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { tutorial } from '../e2e/tutorial.ts';

it("the failure that a soak finds in the tutorial's server has the same trace in a new process", async () => {
  const user = new InProcessUser({ 'server.mjs': tutorial.unsynced(), 'my-server.ts': tutorial.target() });
  const load = '--time-limit 3 --recovery 5 --nemesis-interval 0.5 --rate 25';
  const soaked = await user.run(
    `soak ./my-server.ts --on sim -j 1 --no-report ${load} --nemesis power --seeds 3`,
  );
  expect(soaked.exitCode, soaked.stderr).toBe(1);
  const { traceHash } = JSON.parse(user.read('runs/latest/result.json'));
  const reproduce = /^reproduce +npx --no-install faultline (.*)$/m.exec(soaked.stdout)![1]!;
  const { stdout } = await user.start(`${reproduce} --no-report --json`);
  expect(JSON.parse(stdout)).toMatchObject({ traceHash });
});
