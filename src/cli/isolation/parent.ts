/** Checks one history in a child process, and explains the child's death if it runs out of memory. */
import type { ChildProcess, StdioOptions } from 'node:child_process';
import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { BadInputError, FaultlineError } from '../../core/errors.ts';
import { EXIT } from '../../core/verdict/verdict.ts';
import type { Terminal } from '../terminal.ts';
import { memoryAdvice, tooLargeMessage } from './memory.ts';
import {
  ASSIGNMENT_VARIABLE,
  type Assignment,
  type CheckOutcome,
  type CheckTask,
  type ChildMessage,
} from './protocol.ts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
const HEAP_EXHAUSTED = /JavaScript heap out of memory|Fatal JavaScript (out of memory|OOM)/i;
/** The path of an inherited descriptor, as the shell's `<(command)` gives it. */
const DESCRIPTOR_PATH = /^\/(?:dev|proc\/self)\/fd\/(\d{1,4})$/;

/** The child's last message of each type. */
type LastMessages = { [Message in ChildMessage as Message['type']]?: Message };

/** Throws what the check throws, and a `BadInputError` if the history does not fit in memory. */
export async function checkInChild(
  task: CheckTask,
  argv: readonly string[],
  terminal: Terminal,
): Promise<CheckOutcome> {
  const child = await startChild(task, argv);
  const last: LastMessages = {};
  onMessages(child.stdio.at(-1) as Readable, (message) => {
    if (message.type === 'output') terminal.relay(message.stream, message.text);
    else Object.assign(last, { [message.type]: message });
  });
  // A user's checker may print. Standard error is held back, because V8 writes its stack dump there.
  let stderr = '';
  child.stdout!.on('data', (chunk) => process.stdout.write(chunk));
  child.stderr!.setEncoding('utf8').on('data', (text) => {
    stderr += text;
  });
  await waitForExit(child);

  const isKilled = child.signalCode === 'SIGKILL';
  if (isKilled || (child.exitCode !== 0 && HEAP_EXHAUSTED.test(stderr))) {
    const advice = memoryAdvice(isKilled ? 'machine' : 'heap');
    if (last.outcome === undefined) {
      const problem = tooLargeMessage(task.names, last.reading?.progress, last.checking !== undefined);
      throw new BadInputError('too-large', `${problem} ${advice}`);
    }
    terminal.note(`faultline: the verdict stands, but its report does not fit in memory. ${advice}`);
    return last.outcome.outcome;
  }
  if (stderr !== '') terminal.note(stderr.trimEnd());
  if (last.error !== undefined) {
    const { diagnostic, stack } = last.error;
    const ErrorClass = diagnostic.exitCode === EXIT.badArguments ? BadInputError : FaultlineError;
    throw new ErrorClass(diagnostic.code, diagnostic.message, stack);
  }
  if (last.outcome !== undefined) return last.outcome.outcome;
  const how = child.signalCode ?? `exit code ${child.exitCode}`;
  throw new FaultlineError('process-exited', `the check ended with ${how} before there was a verdict`);
}

/** The child's last descriptor carries its messages. */
async function startChild(task: CheckTask, argv: readonly string[]): Promise<ChildProcess> {
  const { spawn } = await import('node:child_process');
  const inherited = task.names.map((name) => Number(DESCRIPTOR_PATH.exec(name)?.[1] ?? 0));
  const stdio: StdioOptions = ['inherit', 'pipe', 'pipe'];
  for (let fd = stdio.length; fd <= Math.max(...inherited); fd++)
    stdio.push(inherited.includes(fd) ? fd : 'ignore');
  const assignment: Assignment = {
    task,
    messageFd: stdio.length,
    isStdoutTty: process.stdout.isTTY === true,
    columns: { stdout: process.stdout.columns, stderr: process.stderr.columns },
  };
  return spawn(process.execPath, [...process.execArgv, process.argv[1]!, ...argv], {
    stdio: [...stdio, 'pipe'],
    env: { ...process.env, [ASSIGNMENT_VARIABLE]: JSON.stringify(assignment) },
  });
}

/** A last line without an end is dropped, because the child died while writing it. */
function onMessages(stream: Readable, receive: (message: ChildMessage) => void): void {
  let unended = '';
  stream.setEncoding('utf8').on('data', (text: string) => {
    const lines = (unended + text).split('\n');
    unended = lines.pop()!;
    for (const line of lines) receive(JSON.parse(line));
  });
}

/** A signal ends `check` at once, and must not leave the child running. */
async function waitForExit(child: ChildProcess): Promise<void> {
  const endBoth = (signal: NodeJS.Signals): void => {
    child.kill(signal);
    process.kill(process.pid, signal);
  };
  for (const signal of SIGNALS) process.once(signal, endBoth);
  try {
    await once(child, 'close');
  } finally {
    for (const signal of SIGNALS) process.off(signal, endBoth);
  }
}
