/**
 * Nodes that break the protocol: each gets one message with its last lines of stderr, and leaves no process.
 */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { IS_LINUX, onLinux } from '../platform.ts';
import { expectRejected, INIT, processesOf, TEST, userWith } from './bad-nodes.ts';

describe.runIf(IS_LINUX)(onLinux('a node that'), () => {
  it.each([
    ['crashes at its start', 'exit 3', /node-exit: node n\d exited with code 3$/m],
    [
      'crashes at its first request',
      `${INIT}\nread -r request\nkill -SEGV $$`,
      /node-exit: node n\d exited on SIGSEGV$/m,
    ],
  ])('%s is untested', (_, script, message) => expectRejected(script, message, 2));

  it.each([
    [
      'prints a log line',
      `${INIT}\necho Listening\nwait`,
      /node n\d printed a line that is not JSON: Listening;/,
    ],
    [
      'sends to an unknown address',
      `${INIT}\nsay n9 {}\nwait`,
      /node n\d sent a message to the unknown address "n9"/,
    ],
    [
      'floods stdout with one line',
      `${INIT}\nyes | tr -d '\\n'`,
      /flood: node n\d printed more than \d+ characters/,
    ],
  ])('%s', (_, script, message) => expectRejected(script, message));

  it.each(['SIGINT', 'SIGKILL'] as const)(
    'has children leaves none when faultline gets %s',
    async (signal) => {
      const user = userWith(`${INIT}\ntouch started\nwait`);
      const running = user.start(`${TEST} --init-timeout 60`);
      const started = (node: string) => existsSync(path.join(user.dir, 'store/latest/data', node, 'started'));
      await vi.waitFor(() => expect(started('n0') && started('n1')).toBe(true), { timeout: 60_000 });
      expect(processesOf(user).length).toBeGreaterThanOrEqual(6);
      running.kill(signal);
      await running;
      await vi.waitFor(() => expect(processesOf(user)).toEqual([]), { timeout: 60_000 });
    },
  );

  it('names an interpreter that does not exist', async () => {
    const user = userWith('');
    user.write('node.sh', '#!/bin/sh\r\n');
    const { exitCode, stderr } = await user.run(TEST);
    expect(stderr).toMatch(/the #! line of .*node\.sh ends with CRLF/);
    expect(exitCode).toBe(254);
  });
});
