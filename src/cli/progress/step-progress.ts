/** The progress line of a step that can show only how long it has taken. */
import { duration } from '../../text/format.ts';
import type { Terminal } from '../terminal.ts';
import { ProgressLine } from './progress-line.ts';

export function stepProgress(activity: string, terminal: Terminal): ProgressLine {
  const startMs = performance.now();
  if (!terminal.isLive) terminal.note(activity);
  return new ProgressLine(terminal, () => `${activity}  ${duration(performance.now() - startMs)}`);
}
