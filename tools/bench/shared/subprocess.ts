/**
 * Measures in a fresh process, so that no warm code or memory of another case counts. A benchmark starts its
 * own module again with one argument, and prints the result there.
 */
import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

export type Figures = Record<string, number>;

/** Runs the module at `url`, which must call `answer`, with this argument; `flags` are for Node. */
export function measureInSubprocess(url: string, argument: unknown, flags: readonly string[] = []): Figures {
  const output = execFileSync(process.execPath, [...flags, fileURLToPath(url), JSON.stringify(argument)]);
  return JSON.parse(String(output));
}

/** Does nothing unless this module is the subprocess. */
export function answer<A>(url: string, measure: (argument: A) => Figures): void {
  if (process.argv[1] !== fileURLToPath(url)) return;
  process.stdout.write(JSON.stringify(measure(JSON.parse(process.argv[2]!))));
}
