/** What a run says when the simulator or the host, and not the target, may be the cause. */
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import path from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { needing } from './project.ts';

const TARGET = `
export default {
  name: 'script', nodeCount: 1, ports: [], privateRoot: true,
  settings: { script: { doc: 'what the node runs', default: '' } },
  command: ({ settings }) => ({ run: ['sh', import.meta.dirname + '/' + settings.script], runtime: 'native' }),
  clients: { set: () => ({ invoke: async ({ value }) => ({ type: 'ok', value: value ?? [] }) }) },
};`;
const PROBE = `
#include <sys/syscall.h>
#include <unistd.h>
int main() { return syscall(SYS_io_uring_setup, 1, 0) < 0 && access("/sys/no/such", F_OK) < 0 ? 3 : 0; }`;
const LOAD = '--on sim -t 0.5 --recovery 0.1 --rate 10 --concurrency 1 --seed 1 --no-report';
const HINT =
  /the simulator refused io_uring_setup \(ENOSYS\), and lacks \/sys\/no\/such.*cross-check with --on docker/;

const { title, ...options } = needing('a native node', []);

describe(title, options, () => {
  const user = new InProcessUser({
    'target.mjs': TARGET,
    'port.mjs': "import target from './target.mjs';\nexport default { ...target, ports: [80] };",
    'early.sh': 'exec "$(dirname "$0")/probe"',
    'late.sh': 'sleep 0.3; exec "$(dirname "$0")/probe"',
    'inputs.sh': 'cd "$(dirname "$0")"; mkdir -p scratch; cat setting; exec sleep 9',
    setting: 'one',
  });
  beforeAll(() => void execFileSync('cc', ['-o', 'probe', '-x', 'c', '-'], { cwd: user.dir, input: PROBE }));

  it.each([
    ['does not start', 'port.mjs', 'early.sh'],
    ['exits without a fault', 'target.mjs', 'late.sh'],
  ])('that %s is reported with what the simulator refused', async (_, target, script) => {
    const { stdout } = await user.run(`test ./${target} --set script=${script} ${LOAD}`);
    expect(stdout).toContain('exit code 3');
    expect(stdout).toMatch(HINT);
  });

  it('whose replay diverges is reported with the host files that have changed', async () => {
    const { run } = await user.runJson(`test ./target.mjs --set script=inputs.sh ${LOAD}`);
    mkdirSync(path.join(user.dir, 'scratch'));
    user.write('setting', 'two');
    const { comparison } = await user.runJson(`replay ${run}`);
    expect(comparison.fingerprintChanges).toEqual([
      `changed on this host: ${user.dir}/scratch (missing then, a directory now), ${user.dir}/setting (other content)`,
    ]);
    expect(comparison.summary).not.toContain('code under test');
  });

  it("with a private root is rejected where it would get a real machine's", async () => {
    const { stderr, exitCode } = await user.run('test ./target.mjs --on local');
    expect(stderr).toMatch(/needs a root file system for each node \(privateRoot\).*--on sim or --on docker/);
    expect(exitCode).toBe(254);
  });
});
