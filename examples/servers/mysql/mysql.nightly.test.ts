/** Each new thread of MySQL waits in a spin loop, and its clients encrypt their passwords with RSA. */
import { execaSync } from 'execa';
import { describe, expect, it } from 'vitest';
import { runInCheckout } from '../../../test/cli/in-checkout.ts';

const { stdout: version = '' } = execaSync('mysqld', ['--version'], { reject: false });
const isInstalled = version !== '' && !version.includes('MariaDB');
const TEST =
  'test examples/servers/mysql/target.yaml --on sim --nemesis power --nemesis-interval 2 ' +
  '-t 6 -r 20 --recovery 5 -s 1 --no-report';

describe.runIf(isInstalled)('MySQL in the simulator, which needs mysqld', { timeout: 600_000 }, () => {
  it('keeps its commits through power failures', async () => {
    const { exitCode, stdout, stderr } = await runInCheckout(TEST);
    expect(exitCode, stdout + stderr).toBe(0);
  });

  it('loses commits that it has not flushed, and replays', async () => {
    const { exitCode, stdout, stderr } = await runInCheckout(`${TEST} --set flush=0`);
    expect(exitCode, stdout + stderr).toBe(1);
    expect(stdout).toMatch(/lost: .*same trace hash/s);
  });
});
