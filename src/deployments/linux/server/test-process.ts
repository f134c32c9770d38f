/** Runs the existing tests of a target file as a real process, beside faultline. */
import type { Execute } from '../../server/existing-tests.ts';
import { killGroup } from '../process-tree.ts';
import { inheritedEnvironment } from './inherited-environment.ts';
import { spawnLogged } from './logged-program.ts';

export function realTestExecutor(cwd: string, wrapper: readonly string[] = []): Execute {
  return async (argv, stop, onLine) => {
    // With the shell's DATABASE_URL, the fixtures of the tests would reach real data.
    const env = inheritedEnvironment({ inherits: 'needed-to-run' });
    const { child, ended } = spawnLogged(
      [...wrapper, ...argv],
      { cwd, env, detached: true },
      { onStdout: onLine, onStderr: onLine },
    );
    const kill = (): void => {
      if (child.pid !== undefined) killGroup(child.pid);
    };
    stop.addEventListener('abort', kill);
    process.once('exit', kill);
    const { code } = await ended;
    process.off('exit', kill);
    kill();
    return code;
  };
}
