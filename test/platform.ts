/** Tests that need Linux, for /proc or its tools, are skipped elsewhere with the reason in their name. */
import { test } from 'vitest';

export const IS_LINUX: boolean = process.platform === 'linux';

export function onLinux(name: string): string {
  return IS_LINUX ? name : `${name}: NOT TESTED, needs Linux`;
}

export function linuxTest(name: string, body: () => unknown): void {
  test.runIf(IS_LINUX)(onLinux(name), body);
}
