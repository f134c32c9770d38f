/** The steps of `afterStart` on real processes. */
import { expect, it } from 'vitest';
import { freePorts } from '../../tools/bench/shared/free-ports.ts';
import { KILL, lockedServerUser } from './locked-server.ts';

it('unlocks a node again after a kill', async () => {
  const [port] = await freePorts(1);
  const { exitCode, stdout, stderr } = await lockedServerUser('POST /unlock/{secret}', port).run(
    `test locked.yaml --on local -t 1 --rate 20 --recovery 3 --no-report ${KILL}`,
  );
  expect(exitCode, stdout + stderr).toBe(0);
  expect(stdout).toContain('killed 1, started 1');
});
