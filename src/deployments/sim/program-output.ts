/** Turns the standard output and error of a simulated program into lines of its node's log. */

import { LineSplitter } from '../../env/real/host-protocol.ts';
import type { Output } from '../../runtimes/program-runtime.ts';

export function logOutput(onLine: (text: string) => void): Output {
  const stream = (): ((text: string) => void) => {
    const lines = new LineSplitter((line) => line.trim() !== '' && onLine(line));
    return (text) => lines.push(text);
  };
  return { onStdout: stream(), onStderr: stream() };
}
