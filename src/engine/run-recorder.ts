/**
 * Writes a run to disk while it happens, flushing a few times a second. If a write fails, the run must still
 * heal and close, so the error is retained, the run is asked to stop, and the caller throws it afterwards.
 */

import type { LogLine } from '../core/cluster.ts';
import type { Op } from '../core/history/op.ts';
import type { MessageEvent } from '../core/message-event.ts';
import type { Scenario } from '../core/scenario.ts';
import type { Recorder } from '../run.ts';
import type { RunWriter } from '../store/run-writer.ts';

const FLUSH_MS = 100;

export class RunRecorder implements Recorder {
  readonly dir: string;
  readonly #writer: RunWriter;
  readonly #failed = new AbortController();
  readonly #timer: NodeJS.Timeout;
  readonly #onLog: (line: LogLine) => void;

  constructor(writer: RunWriter, onLog: (line: LogLine) => void = () => {}) {
    this.#onLog = onLog;
    this.dir = writer.dir;
    this.#writer = writer;
    this.#timer = setInterval(() => this.#flush(), FLUSH_MS);
  }

  /** Aborted by the first write error. */
  get failed(): AbortSignal {
    return this.#failed.signal;
  }

  op(op: Op): void {
    this.#try(() => this.#writer.op(op));
  }

  log(line: LogLine): void {
    this.#try(() => this.#writer.log(line));
    this.#onLog(line);
  }

  message(event: MessageEvent): void {
    this.#try(() => this.#writer.message(event));
  }

  restart(scenario: Scenario): void {
    this.#try(() => this.#writer.restart(scenario));
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#flush();
  }

  throwIfFailed(): void {
    this.failed.throwIfAborted();
  }

  #flush(): void {
    this.#try(() => this.#writer.flush());
  }

  /** Nothing is written after an error: a history with a gap would be misread. */
  #try(write: () => void): void {
    if (this.failed.aborted) return;
    try {
      write();
    } catch (thrown) {
      this.#failed.abort(thrown);
    }
  }
}
