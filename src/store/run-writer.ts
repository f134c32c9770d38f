/**
 * Writes a run incrementally. History and logs are appended in large chunks and on `flush`; every other file
 * is written atomically. If the harness crashes, the directory is readable up to the last flushed line.
 */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { LogLine } from '../core/cluster.ts';
import { assert } from '../core/errors.ts';
import type { Op } from '../core/history/op.ts';
import type { MessageEvent } from '../core/message-event.ts';
import type { Scenario } from '../core/scenario.ts';
import type { RunResult } from '../core/verdict/run-result.ts';
import { AppendFile } from './append-file.ts';
import { makeDirectories, writeContained } from './contained-file.ts';
import { guarded } from './file-errors.ts';
import { logText } from './log-line.ts';
import { MESSAGE_EVENTS_MAX, messageLine } from './message-log.ts';
import { OpEncoder } from './op-line.ts';
import { createRunDirectory, FILES, linkLatest, RUNS_DIR } from './run-directory.ts';
import { safePart } from './run-name.ts';
import { storedText } from './stored-json.ts';

export interface RunWriterOptions {
  readonly scenario: Scenario;
  /** Parent directory of all runs. */
  readonly runsDir?: string;
  /** Wall-clock start time; part of the directory name. */
  readonly startedAt: Date;
}

export class RunWriter {
  readonly dir: string;
  #encoder = new OpEncoder();
  #history: AppendFile;
  readonly #logs = new Map<string, AppendFile>();
  #messages: AppendFile | null = null;
  #messageCount = 0;
  #opCount = 0;
  #flushedOpCount = 0;

  /** Creates the run directory, writes the scenario, and points `latest` at it. */
  static create({ scenario, runsDir = RUNS_DIR, startedAt }: RunWriterOptions): RunWriter {
    const dir = createRunDirectory(runsDir, scenario, startedAt);
    const writer = new RunWriter(dir);
    try {
      writer.file(FILES.scenario, storedText('scenario', scenario));
    } catch (thrown) {
      writer.close();
      throw thrown;
    }
    linkLatest(runsDir, dir);
    return writer;
  }

  private constructor(dir: string) {
    this.dir = dir;
    this.#history = new AppendFile(join(dir, FILES.history), this.#safe);
  }

  /** Discards what has been recorded, for a run that starts again with this scenario. */
  restart(scenario: Scenario): void {
    this.close();
    for (const file of [this.#history, ...this.#logs.values(), this.#messages])
      if (file !== null)
        guarded({ verb: 'write', path: file.path }, () => rmSync(file.path, { force: true }));
    // Real nodes would otherwise start with the data of the discarded run.
    const data = join(this.dir, 'data');
    guarded({ verb: 'write', path: data }, () => rmSync(data, { recursive: true, force: true }));
    this.#logs.clear();
    this.#messages = null;
    this.#messageCount = 0;
    this.#opCount = 0;
    this.#flushedOpCount = 0;
    this.#encoder = new OpEncoder();
    this.#history = new AppendFile(this.#history.path, this.#safe);
    this.file(FILES.scenario, storedText('scenario', scenario));
  }

  op(op: Op): void {
    this.#opCount++;
    this.#history.append(this.#encoder.line(op));
    if (this.#history.isFlushed) this.#flushedOpCount = this.#opCount;
  }

  log(line: LogLine): void {
    let file = this.#logs.get(line.node);
    if (file === undefined) {
      const directory = join(this.dir, FILES.logs);
      guarded({ verb: 'create', path: directory }, () => makeDirectories(this.dir, FILES.logs));
      file = new AppendFile(join(directory, `${safePart(line.node)}.log`), this.#safe);
      this.#logs.set(line.node, file);
    }
    file.append(logText(line));
  }

  message(event: MessageEvent): void {
    if (++this.#messageCount > MESSAGE_EVENTS_MAX) return;
    this.#messages ??= new AppendFile(join(this.dir, FILES.messages), this.#safe);
    this.#messages.append(messageLine(event));
  }

  result(result: RunResult): void {
    this.flush();
    this.file(FILES.result, storedText('result', result));
  }

  /** Writes another file atomically, for example `plan.json`. Returns its path. */
  file(name: string, text: string): string {
    const parts = name.split('/');
    assert(
      parts.every((part) => part !== '' && !part.startsWith('.')),
      `"${name}" is not a file name inside a run directory`,
    );
    return writeContained(this.dir, name, text, this.#safe());
  }

  /** Writes everything buffered. Data that cannot be written is retained for the next flush. */
  flush(): void {
    this.#history.flush();
    this.#flushedOpCount = this.#opCount;
    for (const log of this.#logs.values()) log.flush();
    this.#messages?.flush();
  }

  /** Flushes and closes every file, even after an error, and then throws the first error. Idempotent. */
  close(): void {
    const failures: unknown[] = [];
    for (const file of [this.#history, ...this.#logs.values(), this.#messages]) {
      try {
        file?.close();
      } catch (thrown) {
        failures.push(thrown);
      }
    }
    if (failures.length > 0) throw failures[0];
  }

  readonly #safe = (): string => {
    const count = this.#flushedOpCount;
    return count === 0
      ? `nothing was recorded yet in ${this.dir}`
      : `the first ${count} lines of the history are safe in ${this.dir}`;
  };
}
