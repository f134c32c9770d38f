/** The experiments of `explain` take hundreds of runs. The default tier covers only its shrinking. */
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { LOSSY_SERVICE } from './lossy-service.ts';
import { runWithin } from './work.ts';

it('explains the failure of a Node service within its budget', { timeout: 600_000 }, async () => {
  const user = new InProcessUser({ ...LOSSY_SERVICE, 'kill.yaml': '- { at: 1, fault: kill, for: 0.1 }' });
  await user.run('test target.yaml --on sim --nodes 1 --schedule kill.yaml -t 2 -r 5 --seed 1 --no-report');
  const budget = { boots: 440, events: 19_000, systemCalls: 0 };
  const { anomaly } = await runWithin(user, 'explain latest', budget);
  expect(anomaly).toContain('lacks element');
});
