/** Starts client programs on the clients' machine of the simulator, for the control program. */

import type { NodeProgram } from '../../runtimes/node/program.ts';
import type { Launcher } from '../../runtimes/program-runtime.ts';
import type { ClientCommand } from '../../target/server-target.ts';
import type { ClientLauncher } from '../linux/server/client-process.ts';
import { requestedRuntime } from './fallback-obstacle.ts';
import { stdioCommand } from './stdio-command.ts';

export function simClientLauncher(
  client: ClientCommand,
  control: NodeProgram,
  launcher: Launcher,
): ClientLauncher {
  const subject = `the client "${client.command.join(' ')}"`;
  const { words, context } = stdioCommand(
    { words: client.command.map(String), runtime: requestedRuntime(client), subject },
    control.kernel.files,
  );
  // Promises settle only in a turn of the control program.
  const asControl = (fn: () => void): void => void control.later(0, fn);
  return (events) => {
    const program = control.outside(() =>
      launcher.run(control.process, words, {
        ...context,
        hasInput: true,
        isServer: true,
        onStdout: (text) => asControl(() => events.onStdout(text)),
        onStderr: (text) => asControl(() => events.onStderr(text)),
        onExit: ({ code, signal }) => asControl(() => events.onEnd(signal ?? `exit code ${code}`)),
      }),
    );
    return {
      write: (text) => program.input!.write(text),
      kill() {
        program.signal('SIGKILL');
        program.input!.end();
      },
    };
  };
}
