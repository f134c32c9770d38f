/** Turns the standard output and error of a simulated program into lines of its node's log. */
import type { ProgramSpec } from '../../env/node/program-host.ts';
import { LineSplitter } from '../../env/real/host-protocol.ts';

export function logOutput(onLine: (text: string) => void): Pick<ProgramSpec, 'onStdout' | 'onStderr'> {
  const stream = (): ((text: string) => void) => {
    const lines = new LineSplitter((line) => line.trim() !== '' && onLine(line));
    return (text) => lines.push(text);
  };
  return { onStdout: stream(), onStderr: stream() };
}
