/** Turns the standard output and error of a simulated program into lines of its node's log. */

import { LineSplitter } from '../../env/real/host-protocol.ts';
import type { ProgramSpec } from '../../runtimes/node/program-host.ts';

export function logOutput(onLine: (text: string) => void): Pick<ProgramSpec, 'onStdout' | 'onStderr'> {
  const stream = (): ((text: string) => void) => {
    const lines = new LineSplitter((line) => line.trim() !== '' && onLine(line));
    return (text) => lines.push(text);
  };
  return { onStdout: stream(), onStderr: stream() };
}
