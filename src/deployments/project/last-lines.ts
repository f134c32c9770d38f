/** The end of a container's log, for messages. */
import type { Crash } from '../../core/crash.ts';
import { logTail, retainLine, serverCrash } from '../server/exit-reason.ts';
import { loggedError } from '../server/uncaught-error.ts';

const SHOWN_LINES = 5;
const LINE_CHARS_MAX = 200;

export class LastLines {
  readonly #lines: string[] = [];

  add(line: string): void {
    retainLine(this.#lines, line.slice(0, LINE_CHARS_MAX));
  }

  crash(exitCode: number): Crash {
    return serverCrash({ code: exitCode }, this.#lines);
  }

  get text(): string {
    if (this.#lines.length === 0) return 'it logged nothing';
    const { position, origin } = loggedError(this.#lines) ?? {};
    const tail = `its last log lines: ${logTail(this.#lines, SHOWN_LINES)}`;
    return [tail, position && `the error was raised at ${position}`, origin].filter(Boolean).join('; ');
  }
}
