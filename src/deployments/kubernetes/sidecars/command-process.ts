/**
 * One execution of a test command. Kubernetes reports an exit only when nothing holds the command's output
 * open any more, which a process in the background may do forever. So the shell prints the exit code too.
 */
import { finished } from 'node:stream/promises';
import { LineSplitter } from '../../../env/real/host-protocol.ts';
import { withTimeout } from '../../server/timeout.ts';
import type { PodProcess, ProcessEnd } from '../api.ts';

/** How long the rest of the output may take to arrive after the exit. */
const DRAIN_MS = 2000;
/** A command that is only starting does not have its marker yet, so the kill is repeated. */
const KILL_ATTEMPTS = 25;
const KILL_PAUSE_MS = 200;

export interface Execution {
  /** Unique to the execution. */
  readonly marker: string;
  readonly stop: AbortSignal;
  onLine(line: string): void;
  /** Kills the command. Resolves to undefined if its pod has no agent any more. */
  kill(): Promise<unknown>;
}

/** The arguments of the shell. The marker and the variables must need no quoting. */
export function shellArguments(path: string, variables: Record<string, string>, marker: string): string[] {
  const assignments = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
  return ['-c', `${assignments.join(' ')} "$0"; code=$?; echo "${marker}:$code"; exit $code`, path];
}

export async function untilEnd(process: PodProcess, execution: Execution): Promise<ProcessEnd> {
  const { marker, stop, onLine, kill } = execution;
  let end: ProcessEnd | undefined;
  let onOver = (): void => {};
  const over = new Promise<void>((resolve) => {
    onOver = resolve;
  });
  const onEnd = (first: ProcessEnd): void => {
    end ??= first;
    onOver();
  };
  const read = linesOf(process, (line) => {
    // The command's last line may lack its newline.
    const [text = '', code] = line.split(`${marker}:`);
    if (code === undefined || text !== '') onLine(text);
    if (code !== undefined) onEnd({ exitCode: Number(code), how: `exit code ${code}` });
  });
  void read.then(() => process.ended).then(onEnd);
  stop.addEventListener('abort', onOver);
  if (!stop.aborted) await over;
  try {
    for (let attempt = 0; end === undefined && attempt < KILL_ATTEMPTS; attempt++) {
      if ((await kill()) === undefined) break;
      await atMost(KILL_PAUSE_MS, process.ended);
    }
    await atMost(DRAIN_MS, process.ended);
  } finally {
    process.disconnect();
  }
  await read;
  return end ?? process.ended;
}

async function linesOf({ output, errors }: PodProcess, onLine: (line: string) => void): Promise<void> {
  const all = [output, errors].map(async (stream) => {
    const lines = new LineSplitter(onLine);
    stream.setEncoding('utf8').on('data', (text: string) => lines.push(text));
    await finished(stream).catch(() => {});
    lines.end();
  });
  await Promise.all(all);
}

async function atMost(timeoutMs: number, event: Promise<unknown>): Promise<void> {
  await withTimeout(timeoutMs, () => event).catch(() => {});
}
