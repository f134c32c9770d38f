/**
 * Most programs fall back when an optional system call fails with `ENOSYS`. One that gives up instead would
 * run on Linux, so its exit must not count against it. Its last words tell the two apart.
 */
import { unsupported } from './outcome.ts';

const COMPLAINT = /not implemented|ENOSYS/i;
/** A warning about a fallback is followed by more output than this. */
const LAST_LINES = 3;
const OUTPUT_CHARACTERS_MAX = 2000;

export class AbsentCalls {
  #latest: string | undefined;
  #output = '';

  onCall(name: string): void {
    this.#latest = name;
  }

  onOutput(text: string): void {
    if (this.#latest !== undefined) this.#output = (this.#output + text).slice(-OUTPUT_CHARACTERS_MAX);
  }

  /** Ends the run if the process is failing for lack of a call. */
  onFailure(): void {
    const lastWords = this.#output.trimEnd().split('\n').slice(-LAST_LINES);
    if (lastWords.some((line) => COMPLAINT.test(line)))
      unsupported(`it exits for lack of the system call ${this.#latest}`);
  }
}
