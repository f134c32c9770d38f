/** Global setup: says how a worker of vitest died. Vitest itself reports only that it did. */
import type { ChildProcess } from 'node:child_process';
import { subscribe } from 'node:diagnostics_channel';

export default function setup(): void {
  subscribe('child_process', (message) => {
    const { process: child } = message as { process: ChildProcess };
    child.on('exit', (code, signal) => {
      if (!child.killed && code !== 0) console.error(`!!! worker ${child.pid} died: ${signal ?? code}`);
    });
  });
}
