/** Shell scripts as nodes that break the protocol. */
import { chmodSync, readdirSync, readlinkSync } from 'node:fs';
import path from 'node:path';
import { expect } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import type { User } from '../cli/user.ts';

export const TEST = 'maelstrom test -w echo --bin ./node.sh --node-count 2 --rate 20 --no-report';
export const INIT = `read -r init </dev/stdin
id=$(echo "$init" | sed 's/.*"node_id":"\\([^"]*\\)".*/\\1/')
say() { echo "{\\"src\\":\\"$id\\",\\"dest\\":\\"$1\\",\\"body\\":$2}"; }
say c0 '{"type":"init_ok","in_reply_to":1}'`;
/** One child in the node's process group, and one daemon in a session of its own. */
const CHILDREN = 'sleep 600 &\n(setsid sleep 600 &)';

export function userWith(script: string): User {
  const user = new InProcessUser({
    'node.sh': `#!/bin/sh\necho 'my last words' >/dev/stderr\n${CHILDREN}\n${script}\n`,
  });
  chmodSync(path.join(user.dir, 'node.sh'), 0o755);
  return user;
}

/** Nodes and their descendants work in the run directory. */
export function processesOf(user: User): string[] {
  return readdirSync('/proc').filter((pid) => {
    try {
      return readlinkSync(`/proc/${pid}/cwd`).startsWith(path.join(user.dir, 'store'));
    } catch {
      return false;
    }
  });
}

/** The run ends with one message, which has the node's last lines of stderr, and leaves no process. */
export async function expectRejected(script: string, message: RegExp, expectedCode = 1): Promise<void> {
  const user = userWith(script);
  const { exitCode, stdout } = await user.run(`${TEST} --init-timeout 60`);
  expect(stdout).toMatch(message);
  expect(stdout).toContain('stderr: my last words');
  expect(stdout.match(/[✓✗?] /g)).toHaveLength(1);
  expect(exitCode).toBe(expectedCode);
  expect(processesOf(user)).toEqual([]);
}
