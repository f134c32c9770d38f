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
/** The argument says what follows a refusal. Every start but the first finds the file `started`. */
const SERVER = `
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>
#define IS(name) !strcmp(words[1], name)
int main(int count, char **words) {
  int is_restart = access("started", F_OK) == 0, fd = open("started", O_RDWR | O_CREAT, 0600);
  if (is_restart || IS("always")) fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, 1);
  if (is_restart && IS("hang")) pause();
  if (is_restart && !IS("survive")) return 3;
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  bind(listener, (void *)&(struct sockaddr_in){AF_INET, htons(80)}, 16), listen(listener, 8);
  return is_restart ? sleep(2) + 3 : pause();
}`;
const RESTART = `
import target from './target.mjs';
export default {
  ...target, ports: [80], startTimeoutS: 1,
  command: ({ settings }) => ({ run: [import.meta.dirname + '/server', settings.script] }),
};`;
const PUNCH = 'the simulator refused fallocate with FALLOC_FL_PUNCH_HOLE (ENOTSUP)';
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
    'restart.mjs': RESTART,
  });
  beforeAll(() => {
    for (const [name, input] of Object.entries({ probe: PROBE, server: SERVER }))
      execFileSync('cc', ['-w', '-o', name, '-x', 'c', '-'], { cwd: user.dir, input });
  });
  const restart = (script) =>
    user.run(
      `test ./restart.mjs --set script=${script} --on sim -t 8 --nemesis kill --nemesis-interval 3 ` +
        '--recovery 3 --rate 2 --concurrency 1 --seed 1 --no-report',
    );

  it('that does not start is reported with what the simulator refused', async () => {
    const { stdout } = await user.run(`test ./port.mjs --set script=early.sh ${LOAD}`);
    expect(stdout).toContain('exit code 3');
    expect(stdout).toMatch(HINT);
  });

  it('that exits right after a refusal, without a fault, gets no verdict', async () => {
    const { stderr, exitCode } = await user.run(`test ./target.mjs --set script=late.sh ${LOAD}`);
    expect(stderr).toMatch(
      /refused io_uring_setup \(ENOSYS\), and the node then exited: exit code 3.*--on docker/s,
    );
    expect(exitCode).toBe(254);
  });

  it.each([
    ['exit', 'exited: exit code 3'],
    ['hang', 'did not recover'],
  ])('that meets a refusal only in recovery gets no verdict: %s', async (script, failure) => {
    const { stderr, exitCode } = await restart(script);
    expect(stderr).toContain(`${PUNCH}, and the node then ${failure}`);
    expect(exitCode).toBe(254);
  });

  it.each(['always', 'survive'])(
    'that fails after a refusal that it has survived is invalid: %s',
    async (script) => {
      const { stdout, exitCode } = await restart(script);
      expect(stdout).toContain(`${PUNCH}; programs usually fall back`);
      expect(exitCode).toBe(1);
    },
  );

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
