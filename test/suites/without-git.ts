/** Each suite starts three git processes, which take a third of the time of a file that runs many suites. */
import childProcess from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';
import { beforeAll, vi } from 'vitest';

/** The tests of the calling file run as on a machine without git. */
export function withoutGit(): void {
  beforeAll(() => {
    const { execFile } = childProcess;
    const spy = vi.spyOn(childProcess, 'execFile').mockImplementation((program, ...rest) => {
      if (program !== 'git') return execFile(program, ...rest);
      const onExit = rest.at(-1);
      queueMicrotask(() => onExit(new Error('spawn git ENOENT'), '', ''));
    });
    syncBuiltinESMExports();
    return () => {
      spy.mockRestore();
      syncBuiltinESMExports();
    };
  });
}
