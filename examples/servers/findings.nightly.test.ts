/**
 * Every option file in `NAME/findings` fails in the simulator, and every one in `NAME/controls` passes. A
 * finding states how it fails in a line `# Reported as: PATTERN`, which the output must match.
 */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { whyNoAddon } from '../../src/runtimes/native/tracer/addon.ts';
import { runInCheckout } from '../../test/cli/in-checkout.ts';
import { isInstalled } from '../../test/installed.ts';

const TIMEOUT_MS = 600_000;
const PROGRAMS = {
  beanstalkd: 'beanstalkd',
  django: 'gunicorn',
  influxdb: 'influxd',
  mosquitto: 'mosquitto',
};
const pathOf = (path: string): string => fileURLToPath(new URL(path, import.meta.url));
const read = (path: string): string => readFileSync(pathOf(path), 'utf8');
const filesIn = (directory: string) => readdirSync(pathOf(directory)).map((name) => `${directory}/${name}`);

function soak(file: string, seeds: number) {
  return runInCheckout(`soak --config examples/servers/${file} --seeds ${seeds} -j 1 --no-report --verbose`);
}

describe.each(Object.entries(PROGRAMS))('%s', { timeout: TIMEOUT_MS }, (server, program) => {
  const [findings, controls] = [filesIn(`${server}/findings`), filesIn(`${server}/controls`)];

  it('has its option files on the findings page', () => {
    const page = read('../../docs/findings.md');
    for (const file of [...findings, ...controls]) expect(page).toContain(`examples/servers/${file}`);
  });

  const obstacle = whyNoAddon() ?? (isInstalled(program) ? undefined : `it needs ${program}`);
  if (obstacle !== undefined) {
    it.skip(`NOT TESTED, ${obstacle}`, () => {});
    return;
  }

  it.each(findings)('%s is found, and replays', async (file) => {
    const pattern = /^# Reported as: (.+)$/m.exec(read(file))?.[1];
    expect(pattern, 'the line "# Reported as:"').toBeDefined();
    const { exitCode, stdout, stderr } = await soak(file, 20);
    expect(exitCode, stdout + stderr).toBe(1);
    expect(stdout).toMatch(new RegExp(pattern!));
    expect(stdout).toContain('same trace hash');
  });

  it.each(controls)('%s is valid', async (file) => {
    const { exitCode, stdout, stderr } = await soak(file, 2);
    expect(exitCode, stdout + stderr).toBe(0);
  });
});

if (isInstalled('beanstalkd') && isInstalled('strace')) {
  it('the real beanstalkd delivers a torn job', () => {
    const script = pathOf('beanstalkd/torn-job.mjs');
    const { stdout, stderr } = spawnSync(process.execPath, [script], { encoding: 'utf8', timeout: 60_000 });
    expect(stdout, stderr).toMatch(/put "", then "RESERVED 1 5\\r\\n(\\u0000){7}"/);
  });
} else it.skip('NOT TESTED, the real beanstalkd: it needs beanstalkd and strace', () => {});
