/** The process of a client program. The simulator has its own. */
import { spawn } from 'node:child_process';
import type { CommandLine } from '../../../target/server-target.ts';

export interface ClientProcessEvents {
  onStdout(text: string): void;
  onStderr(text: string): void;
  /** It has ended, or could not be started. */
  onEnd(how: string): void;
}

export interface ClientProcess {
  /** Only of a real process. */
  readonly pid?: number | undefined;
  write(text: string): void;
  /** Also closes its standard input, which ends the children of a wrapper. */
  kill(): void;
}

export type ClientLauncher = (events: ClientProcessEvents) => ClientProcess;

export function realClientLauncher([program, ...args]: CommandLine): ClientLauncher {
  return (events) => {
    // It exits when its standard input is closed, which the kernel does however we exit.
    const child = spawn(program!, args, { stdio: ['pipe', 'pipe', 'pipe'] });
    child.stdout.setEncoding('utf8').on('data', events.onStdout);
    child.stderr.setEncoding('utf8').on('data', events.onStderr);
    child.stdin.on('error', () => {});
    child.once('error', (error) => events.onEnd(error.message));
    child.once('close', (code, signal) => events.onEnd(signal ?? `exit code ${code}`));
    return {
      pid: child.pid,
      write: (text) => void child.stdin.write(text),
      kill() {
        child.stdin.end();
        child.kill('SIGKILL');
      },
    };
  };
}
