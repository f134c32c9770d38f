/**
 * Nodes that break the protocol: each gets one message with its last lines of stderr, and leaves no process.
 */
import { chmodSync, existsSync, readdirSync, readlinkSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { User } from '../cli/user.ts';
import { IS_LINUX, onLinux } from '../platform.ts';

const TEST = 'maelstrom test -w echo --bin ./node.sh --node-count 2 --rate 20 --no-report';
const INIT = `read -r init </dev/stdin
id=$(echo "$init" | sed 's/.*"node_id":"\\([^"]*\\)".*/\\1/')
say() { echo "{\\"src\\":\\"$id\\",\\"dest\\":\\"$1\\",\\"body\\":$2}"; }
say c0 '{"type":"init_ok","in_reply_to":1}'`;
/** One child in the node's process group, and one daemon in a session of its own. */
const CHILDREN = 'sleep 600 &\n(setsid sleep 600 &)';

function userWith(script: string): User {
  const user = new User({
    'node.sh': `#!/bin/sh\necho 'my last words' >/dev/stderr\n${CHILDREN}\n${script}\n`,
  });
  chmodSync(path.join(user.dir, 'node.sh'), 0o755);
  return user;
}

/** Nodes and their descendants work in the run directory. */
function processesOf(user: User): string[] {
  return readdirSync('/proc').filter((pid) => {
    try {
      return readlinkSync(`/proc/${pid}/cwd`).startsWith(path.join(user.dir, 'store'));
    } catch {
      return false;
    }
  });
}

describe.runIf(IS_LINUX).concurrent(onLinux('a node that'), { timeout: 120_000 }, () => {
  it.each([
    ['crashes at its start', 'exit 3', /node-exit: node n\d exited with code 3$/m],
    ['crashes later', `${INIT}\nread -r request\nkill -SEGV $$`, /node-exit: node n\d exited on SIGSEGV$/m],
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
      'floods stdout with messages',
      `${INIT}\nyes "$(say c99 {})"`,
      /flood: node n\d flooded standard output/,
    ],
    [
      'floods stdout with one line',
      `${INIT}\nyes | tr -d '\\n'`,
      /flood: node n\d printed more than \d+ characters/,
    ],
  ])('%s', async (_, script, message) => {
    const user = userWith(script);
    const { exitCode, stdout } = await user.run(`${TEST} --init-timeout 60`);
    expect(stdout).toMatch(message);
    expect(stdout).toContain('stderr: my last words');
    expect(stdout.match(/[✓✗?] /g)).toHaveLength(1);
    expect(exitCode).toBe(1);
    expect(processesOf(user)).toEqual([]);
  });

  it('ignores init may only be slow, so the verdict is unknown', async () => {
    const user = userWith('wait');
    const { exitCode, stdout } = await user.run(`${TEST} --start-timeout 3`);
    expect(stdout).toMatch(
      /node n\d did not reply to init within 3 s.*stderr: my last words.*--start-timeout/,
    );
    expect(exitCode).toBe(2);
    expect(processesOf(user)).toEqual([]);
  });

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
      await vi.waitFor(() => expect(processesOf(user)).toEqual([]), { timeout: 30_000 });
    },
  );

  it('names an interpreter that does not exist', async () => {
    const user = userWith('');
    user.write('node.sh', '#!/bin/sh\r\n');
    const { exitCode, stderr } = await user.run(TEST);
    expect(stderr).toMatch(/cannot start .*node\.sh: the interpreter in its #! line does not exist/);
    expect(exitCode).toBe(254);
  });
});
