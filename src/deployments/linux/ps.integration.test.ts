/** The process table through this machine's `ps`, which is Apple's on a Mac. */

import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { missingPrograms } from '../../runtimes/host-programs.ts';
import { listedProcess, listedProcesses, parseListing, pidsWithVariable } from './ps.ts';

const hasPs = missingPrograms(['ps']).length === 0;
const WAIT = { timeout: 20_000 };

describe.runIf(hasPs)(hasPs ? 'ps' : 'ps: NOT TESTED, it is not installed', () => {
  it('identifies a process by its start and its environment, and follows it until it dies', async () => {
    const value = randomUUID();
    const env = { ...process.env, FAULTLINE_TEST: value };
    const script = 'console.log(); setInterval(() => {}, 1000)';
    const child = spawn(process.execPath, ['-e', script], { env, detached: true });
    onTestFinished(() => void child.kill('SIGKILL'));
    await once(child.stdout, 'data');
    const pid = child.pid!;
    const { state: _, ...identity } = listedProcess(pid)!;
    expect(identity).toMatchObject({ pid, parent: process.pid, group: pid, uid: process.getuid!() });
    expect(pidsWithVariable(`FAULTLINE_TEST=${value}`)).toEqual([pid]);
    expect(pidsWithVariable(`FAULTLINE_TEST=${value.slice(0, -1)}`)).toEqual([]);

    vi.stubEnv('TZ', 'Asia/Tokyo');
    expect(listedProcesses()).toContainEqual(expect.objectContaining(identity));
    child.kill('SIGSTOP');
    await expect.poll(() => listedProcess(pid)!.state, WAIT).toBe('T');
    child.kill('SIGKILL');
    await once(child, 'exit');
    expect(listedProcess(pid)).toBeUndefined();
  });
});

it('reads padded columns, state flags and a negative uid', () => {
  expect(parseListing('  412     1   412    -2 Ts+  Mon Dec  7 09:05:01 2026    \n')).toEqual([
    { pid: 412, parent: 1, group: 412, uid: -2, state: 'T', started: 'Mon-Dec-7-09:05:01-2026' },
  ]);
});

it('does not take a missing ps for a dead process', () => {
  vi.stubEnv('PATH', '/nonexistent');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(() => listedProcess(process.pid)).toThrow('cannot list processes with ps');
});
