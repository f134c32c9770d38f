/** Whether this machine has a program that a test needs. */
import { spawnSync } from 'node:child_process';

/** As in a target's `install.programs`, a path may be a glob pattern, and `|` separates alternatives. */
export function isInstalled(program: string): boolean {
  return program.split('|').some((each) => spawnSync('sh', ['-c', `command -v ${each}`]).status === 0);
}
