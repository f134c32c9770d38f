/** What `NodeExec` does alike on every deployment: it waits for a paused node, and collects the output. */
import type { OutputStream } from '../../core/node-command.ts';
import type { ExecResult } from '../../core/node-exec.ts';
import { type ControlClock, sleep } from './timeout.ts';

const STREAM_CHARS_MAX = 1024 * 1024;
const POLL_MS = 20;

export const NOT_FOUND_EXIT = 127;
export const NOT_RUN: ExecResult = { exitCode: null, stdout: '', stderr: '' };

export type OnOutputLine = (line: string, stream: OutputStream) => void;

export interface PendingCommand {
  readonly stop: AbortSignal;
  readonly clock: ControlClock;
  mustWait(): boolean;
  /** Resolves to the exit code. */
  run(onLine: OnOutputLine): Promise<number | null>;
}

export async function commandResult({ stop, clock, mustWait, run }: PendingCommand): Promise<ExecResult> {
  while (!stop.aborted && mustWait()) await sleep(POLL_MS, clock);
  if (stop.aborted) return NOT_RUN;
  const output = { stdout: '', stderr: '' };
  const exitCode = await run((line, stream) => {
    output[stream] += `${line}\n`.slice(0, STREAM_CHARS_MAX - output[stream].length);
  });
  return { exitCode, ...output };
}
