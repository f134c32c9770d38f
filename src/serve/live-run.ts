/**
 * The progress of a run that has no result yet. Its history file is read incrementally. Client operations are
 * only counted; nemesis operations are all retained, to pair each heal with its fault.
 */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import { type FaultSource, faultsOf } from '../core/faults/faults.ts';
import { History } from '../core/history/history.ts';
import { loadMsOf, type Scenario } from '../core/scenario.ts';
import { NS_PER_MS, NS_PER_S } from '../core/time.ts';
import { inputError } from '../store/history-file.ts';
import { type ParsedOp, parseOpLine } from '../store/op-parser.ts';
import type { RunProgress } from '../views/run-summary.ts';

/** Read per poll; the rest of a long history follows in later polls. */
const READ_BYTES = 32 * 1024 * 1024;
const SECONDS_SHOWN = 120;

export class LiveRun {
  readonly #path: string;
  readonly #scenario: Scenario;
  readonly #nemeses: readonly FaultSource[];
  readonly #decoder = new StringDecoder('utf8');
  readonly #faults = new History();
  readonly #counts = { ok: 0, fail: 0, info: 0 };
  /** Completions in each second of the run. */
  readonly #perSecond: number[] = [];
  #offset = 0;
  #line = '';
  #lineNumber = 0;
  #timeNs = 0;
  #changedMs = 0;

  /** `path` is the history file. */
  constructor(path: string, scenario: Scenario, nemeses: readonly FaultSource[]) {
    this.#path = path;
    this.#scenario = scenario;
    this.#nemeses = nemeses;
  }

  /** Throws if the history has been deleted, and `BadInputError` if it is damaged. */
  progress(): RunProgress {
    this.#readMore();
    const faults = faultsOf(this.#faults, this.#nemeses).filter(({ untilMs }) => untilMs === null);
    return {
      atMs: this.#timeNs / NS_PER_MS,
      loadMs: loadMsOf(this.#scenario),
      ...this.#counts,
      perSecond: Array.from(this.#perSecond.slice(-SECONDS_SHOWN), (count) => count ?? 0),
      faults: faults.map(({ nemesis, f, nodes, atMs }) => ({ nemesis, f, nodes, atMs })),
      silentMs: Math.max(0, Date.now() - this.#changedMs),
    };
  }

  #readMore(): void {
    const fd = openSync(this.#path, 'r');
    try {
      const { size, mtimeMs } = fstatSync(fd);
      this.#changedMs = mtimeMs;
      const bytes = Buffer.allocUnsafe(Math.min(READ_BYTES, Math.max(0, size - this.#offset)));
      const count = readSync(fd, bytes, { position: this.#offset });
      this.#offset += count;
      this.#take(this.#decoder.write(bytes.subarray(0, count)));
    } finally {
      closeSync(fd);
    }
  }

  #take(text: string): void {
    const lines = (this.#line + text).split('\n');
    this.#line = lines.pop()!;
    try {
      for (const line of lines) {
        this.#lineNumber++;
        if (line.trim() !== '') this.#add(parseOpLine(line));
      }
    } catch (thrown) {
      throw inputError(thrown, { path: this.#path, line: this.#lineNumber });
    }
  }

  #add(op: ParsedOp): void {
    this.#timeNs = op.timeNs;
    if (op.process === 'nemesis') this.#faults.append(op);
    else if (op.type !== 'invoke') {
      this.#counts[op.type]++;
      const second = Math.floor(op.timeNs / NS_PER_S);
      this.#perSecond[second] = (this.#perSecond[second] ?? 0) + 1;
    }
  }
}
