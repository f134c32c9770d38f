/**
 * A node's wall clock: the machine's, plus an offset that may drift or strobe. libfaketime applies it to the
 * node's process; the machine's clock is never changed. The offset persists across restarts.
 */
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Strobe } from '../../../core/cluster.ts';
import { assert } from '../../../core/errors.ts';
import type { AgentSetup, ClockChange } from '../protocol.ts';
import { faketimeWrapper, findFaketime } from './faketime.ts';

export class NodeClock {
  readonly #file: string;
  readonly #wrapper: readonly string[];
  /** The offset at `#sinceMs`; it drifts from there. */
  #offsetMs = 0;
  #driftRatio = 0;
  #sinceMs = Date.now();
  #strobe: Strobe | null = null;
  /** The strobe's current contribution. */
  #strobeMs = 0;
  #swing: NodeJS.Timeout | undefined;
  /** libfaketime applies the rate from the moment that the process started. */
  #processStartMs = 0;

  private constructor(file: string, wrapper: readonly string[]) {
    this.#file = file;
    this.#wrapper = wrapper;
  }

  /** Throws a `FaultlineError` if libfaketime is not installed. */
  static async make(
    { node, directory }: Pick<AgentSetup, 'node' | 'directory'>,
    wrapper: readonly string[],
  ): Promise<NodeClock> {
    const library = findFaketime(node);
    mkdirSync(directory, { recursive: true });
    const file = join(directory, 'clock');
    return new NodeClock(file, await faketimeWrapper(library, file, wrapper));
  }

  /** The argv prefix for a process that is about to start. */
  wrap(): readonly string[] {
    this.#processStartMs = Date.now();
    this.#write();
    return this.#wrapper;
  }

  change(change: ClockChange): void {
    this.#settle();
    if ('bumpMs' in change) this.#offsetMs += change.bumpMs;
    else if ('driftRatio' in change) {
      assert(change.driftRatio > -1, 'a clock does not run backwards');
      this.#driftRatio = change.driftRatio;
    } else {
      clearInterval(this.#swing);
      this.#strobe = change;
      this.#strobeMs = change.offsetMs;
    }
    this.#write();
  }

  /** Continues a strobe after its first jump. */
  swing(): void {
    if (this.#strobe === null) return;
    const { offsetMs, periodMs } = this.#strobe;
    clearInterval(this.#swing);
    this.#swing = setInterval(() => {
      this.#strobeMs = this.#strobeMs === 0 ? offsetMs : 0;
      this.#write();
    }, periodMs).unref();
  }

  reset(): void {
    clearInterval(this.#swing);
    this.#strobe = null;
    this.#offsetMs = 0;
    this.#driftRatio = 0;
    this.#strobeMs = 0;
    this.#write();
  }

  /** Folds the accumulated drift into the offset. */
  #settle(): void {
    const nowMs = Date.now();
    this.#offsetMs += this.#driftRatio * (nowMs - this.#sinceMs);
    this.#sinceMs = nowMs;
  }

  /** Replaces the control file atomically. */
  #write(): void {
    const atStartMs = this.#offsetMs + this.#driftRatio * (this.#processStartMs - this.#sinceMs);
    const offsetS = (atStartMs + this.#strobeMs) / 1000;
    const sign = offsetS < 0 ? '' : '+';
    writeFileSync(`${this.#file}.new`, `${sign}${offsetS.toFixed(6)} x${1 + this.#driftRatio}\n`);
    renameSync(`${this.#file}.new`, this.#file);
  }
}
