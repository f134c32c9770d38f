/** The process around a command: streams, signals, uncaught errors and the exit code. */
import { isTrapped } from '../catalog/error-trap.ts';
import { FaultlineError } from '../core/errors.ts';
import { EXIT } from '../core/verdict/verdict.ts';
import { waitForKilledWorkers } from '../engine/pool/killed-workers.ts';
import { Interrupt } from './interrupt.ts';
import { Invocation, type Parser, parseLazily } from './invocation.ts';
import { runAssignment } from './isolation/child.ts';
import { ASSIGNMENT_VARIABLE } from './isolation/protocol.ts';
import { ownArguments } from './own-arguments.ts';
import { onTermination } from './signals.ts';
import { Terminal } from './terminal.ts';

/** How long a forced exit waits for its cleanup. */
const CLEANUP_MS = 3000;

/** Runs faultline with the arguments of the command line, and ends the process. */
export async function main(argv: readonly string[], parse: Parser = parseLazily): Promise<never> {
  const { stdout, stderr, env } = process;
  const assignment = env[ASSIGNMENT_VARIABLE];
  if (assignment !== undefined) {
    delete env[ASSIGNMENT_VARIABLE];
    return runAssignment(JSON.parse(assignment), argv, parse);
  }
  const terminal = new Terminal({ json: ownArguments(argv).includes('--json'), stdout, stderr, env });
  const interrupt = new Interrupt();
  const invocation = new Invocation(
    argv,
    { terminal, interrupt, stdin: () => process.stdin, isolation: { role: 'parent', argv } },
    parse,
  );

  const onEarlyExit = (code: number) => {
    const message = `the code under test ended the process (exit code ${code}) before there was a verdict`;
    invocation.fail(new FaultlineError('process-exited', message));
    process.exitCode = EXIT.unknown;
  };
  const exit = (code: number): never => process.off('exit', onEarlyExit).exit(code);
  const forceExit = async (thrown: unknown) => {
    const exitCode = invocation.fail(thrown);
    terminal.end();
    await interrupt.cleanUp(CLEANUP_MS);
    await terminal.drained().catch(() => {});
    // At the exit, a run in progress saves the user's changed files, and names the copies.
    terminal.resume();
    exit(exitCode);
  };
  const onSignal = () => {
    if (interrupt.interrupted) {
      const message = 'exited before finishing; "faultline heal" stops whatever may still be running';
      void forceExit(new FaultlineError('interrupted', message));
      return;
    }
    terminal.note(`faultline: ${interrupt.notice}; repeat to exit at once`);
    interrupt.abort();
  };
  // An error from user code is recorded by the run that caused it.
  const onUncaught = (thrown: unknown) => void (isTrapped(thrown) || forceExit(thrown));
  process.on('uncaughtException', onUncaught).on('unhandledRejection', onUncaught).on('exit', onEarlyExit);

  const exitCode = await invocation.run(() => onTermination(onSignal));
  await waitForKilledWorkers();
  // A forced exit in progress has its own exit code.
  if (interrupt.isExiting) await new Promise(() => {});
  return exit(exitCode);
}
