/**
 * A suite directory: the planned cells, each result as it arrives, each failure with its runs, and finally
 * the outcome and its page. An interrupted suite resumes from it, and the directories of shards merge into
 * one.
 */
import { existsSync, mkdirSync, readdirSync, truncateSync } from 'node:fs';
import path from 'node:path';
import { BadInputError } from '../../core/errors.ts';
import type { Provenance } from '../../core/run-result.ts';
import { AppendFile } from '../../store/append-file.ts';
import { containedPath, readContained, writeContained } from '../../store/contained-file.ts';
import { guarded, isMissing } from '../../store/file-errors.ts';
import { parseStored, readStored, storedText } from '../../store/stored-json.ts';
import { displayPath, plural } from '../../text/format.ts';
import type { SUITE_VERSION, SuiteCell, SuiteFailure, SuiteOutcome } from '../../views/suite.ts';
import type { Shard } from './shard.ts';
import { FAILURE_FORMAT, HEAD_FORMAT, LINE_FORMAT, OUTCOME_FORMAT } from './suite-formats.ts';
import type { UnitLine } from './unit.ts';

export const SUITE_FILES = {
  head: 'suite.json',
  results: 'results.jsonl',
  failures: 'failures',
  runs: 'runs',
  outcome: 'outcome.json',
  page: 'index.html',
} as const;

/** What is known before the first run. */
export interface SuiteHead {
  readonly version: typeof SUITE_VERSION;
  readonly name: string;
  readonly night: string;
  /** Null for a whole suite, including a merged one. */
  readonly shard: Shard | null;
  readonly cells: readonly SuiteCell[];
  readonly provenance: Provenance;
}

/** An investigated failure, without what depends on earlier suite runs or on other cells. */
export type FailureRecord = Omit<SuiteFailure, 'cells' | 'since' | 'isNew'>;

export class SuiteStore {
  readonly dir: string;
  readonly head: SuiteHead;
  readonly lines: UnitLine[];
  readonly failures: Map<string, FailureRecord>;
  readonly #results: AppendFile;
  /** Offset of a torn last line, whose seed is run again. */
  #tornAt: number | null;
  #storedCount: number;

  /** The directory must not hold a suite. */
  static create(dir: string, head: SuiteHead): SuiteStore {
    guarded({ verb: 'create', path: dir }, () => mkdirSync(dir, { recursive: true }));
    writeContained(dir, SUITE_FILES.head, storedText('suite', head));
    return new SuiteStore(dir);
  }

  /** Throws `BadInputError` if the directory holds no suite, a damaged one, or one of a newer version. */
  constructor(dir: string) {
    this.dir = dir;
    this.head = readHead(dir);
    const file = containedPath(dir, SUITE_FILES.results);
    const text = readContained(dir, SUITE_FILES.results) ?? '';
    const whole = text.slice(0, text.lastIndexOf('\n') + 1);
    this.#tornAt = whole.length < text.length ? Buffer.byteLength(whole) : null;
    this.lines = linesOf(whole, file);
    this.#storedCount = this.lines.length;
    this.failures = new Map(readFailures(dir).map((each) => [each.id, each]));
    const safe = () => `${plural(this.#storedCount, 'result')} are safe, and --resume continues from there`;
    this.#results = new AppendFile(file, safe);
  }

  /** Parent of the failures' run directories. */
  get runsDir(): string {
    return containedPath(this.dir, SUITE_FILES.runs);
  }

  add(line: UnitLine): void {
    this.addAll([line]);
  }

  addAll(lines: readonly UnitLine[]): void {
    // First, so that the verdict includes them even if the disk is full.
    for (const line of lines) this.lines.push(line);
    const [{ path: file }, tornAt] = [this.#results, this.#tornAt];
    if (tornAt !== null) guarded({ verb: 'write', path: file }, () => truncateSync(file, tornAt));
    this.#tornAt = null;
    for (const line of lines) this.#results.append(`${JSON.stringify(line)}\n`);
    this.#results.flush();
    this.#storedCount = this.lines.length;
  }

  addFailure(failure: FailureRecord): void {
    this.failures.set(failure.id, failure);
    this.write(path.join(SUITE_FILES.failures, `${failure.id}.json`), storedText('suite', failure));
  }

  /** Writes a file atomically and returns its path. */
  write(name: string, text: string): string {
    return writeContained(this.dir, name, text);
  }

  close(): void {
    // After a failed write, which has been reported, closing would only fail again.
    try {
      this.#results.close();
    } catch (thrown) {
      if (this.#storedCount === this.lines.length) throw thrown;
    }
  }
}

export function holdsSuite(dir: string): boolean {
  return existsSync(path.join(dir, SUITE_FILES.head));
}

export function hasEnded(dir: string): boolean {
  return existsSync(path.join(dir, SUITE_FILES.outcome));
}

export function readHead(dir: string): SuiteHead {
  const head = readStored(dir, SUITE_FILES.head, HEAD_FORMAT);
  if (head !== null) return head;
  throw new BadInputError(
    'no-such-suite',
    `${displayPath(dir)} holds no suite: there is no ${SUITE_FILES.head} in it`,
  );
}

/** Null if the suite did not finish. */
export function readOutcome(dir: string): SuiteOutcome | null {
  return readStored(dir, SUITE_FILES.outcome, OUTCOME_FORMAT);
}

function linesOf(text: string, file: string): UnitLine[] {
  return text
    .split('\n')
    .flatMap((line, i) =>
      line === '' ? [] : [parseStored(line, `${displayPath(file)}, line ${i + 1}`, LINE_FORMAT)],
    );
}

function readFailures(dir: string): FailureRecord[] {
  let names: string[];
  try {
    names = readdirSync(containedPath(dir, SUITE_FILES.failures));
  } catch (thrown) {
    if (isMissing(thrown)) return [];
    throw thrown;
  }
  return names
    .filter((name) => name.endsWith('.json'))
    .sort()
    .flatMap((name) => readStored(dir, path.join(SUITE_FILES.failures, name), FAILURE_FORMAT) ?? []);
}
