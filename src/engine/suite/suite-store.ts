/**
 * A suite directory: the planned cells, each result as it arrives, each failure with its runs, and finally
 * the outcome and its page. An interrupted suite resumes from it, and the directories of shards merge into
 * one.
 */
import { existsSync, readdirSync, rmSync, truncateSync } from 'node:fs';
import path from 'node:path';
import { BadInputError } from '../../core/errors.ts';
import { SUITE_FILES } from '../../core/runs-layout.ts';
import type { Provenance } from '../../core/verdict/run-result.ts';
import { AppendFile } from '../../store/append-file.ts';
import { containedPath, readContained, writeContained } from '../../store/contained-file.ts';
import { createDirectory } from '../../store/create-directory.ts';
import { guarded, isMissing } from '../../store/file-errors.ts';
import { parseStored, readStored, storedText } from '../../store/stored-json.ts';
import { displayPath, plural } from '../../text/format.ts';
import type { SUITE_VERSION, SuiteCell, SuiteFailure, SuiteOutcome } from '../../views/suite.ts';
import type { Baseline } from './baseline.ts';
import type { Fingerprint } from './fingerprint.ts';
import type { Acknowledgement } from './known.ts';
import type { Shard } from './shard.ts';
import {
  BASELINE_FORMAT,
  FAILURE_FORMAT,
  HEAD_FORMAT,
  LINE_FORMAT,
  OUTCOME_FORMAT,
  TRIAGE_FORMAT,
} from './suite-formats.ts';
import { mergeTriage, type Triage } from './triage.ts';
import { isError, keyOf, needsRetry, type UnitLine } from './unit.ts';

/** What is known before the first run. */
export interface SuiteHead {
  readonly version: typeof SUITE_VERSION;
  readonly name: string;
  /** The path of the suite file. Suites of earlier versions have none. */
  readonly file?: string;
  /** As in `SuiteOutcome`. */
  readonly givenBudgetS?: number;
  readonly night: string;
  /** Null for a whole suite, including a merged one. */
  readonly shard: Shard | null;
  readonly cells: readonly SuiteCell[];
  readonly provenance: Provenance;
  /** As in `SuiteOutcome`. */
  readonly warnings?: readonly string[];
  readonly acknowledged?: readonly Acknowledgement[];
  /** Suites of earlier versions have none. */
  readonly fingerprint?: Fingerprint;
  /** `results.jsonl` has at least this many lines. Set after each that is not valid, and at the end. */
  readonly lineCount?: number;
  /** Set in a merged suite if a shard was missing or incomplete. */
  readonly lacksShards?: boolean;
}

/** An investigated failure, without what depends on earlier suite runs or on other cells. */
export type FailureRecord = Omit<SuiteFailure, 'cells' | 'since' | 'isNew'>;

export class SuiteStore {
  readonly dir: string;
  readonly head: SuiteHead;
  /** The files in `failures/`. Earlier versions have these in place of a triage. */
  readonly records: readonly FailureRecord[];
  #triage: Triage | null;
  /** By seed. The result of a seed that was run again replaces its error. */
  readonly #lines = new Map<string, UnitLine>();
  /** Opened by the first write, so that reading a suite changes nothing in it. */
  #results: AppendFile | null = null;
  /** Offset of a torn last line, whose seed is run again. */
  readonly #tornAt: number | null;
  /** The number of lines in the file. */
  #storedCount: number;

  /** The directory must not hold any file of a suite. */
  static create(dir: string, head: SuiteHead): SuiteStore {
    createDirectory(dir);
    writeContained(dir, SUITE_FILES.head, storedText('suite', head));
    writeContained(dir, SUITE_FILES.results, '');
    return new SuiteStore(dir);
  }

  /** Throws `BadInputError` if the directory holds no suite, a damaged one, or one of a newer version. */
  constructor(dir: string) {
    this.dir = dir;
    this.head = readHead(dir);
    const text = readContained(dir, SUITE_FILES.results) ?? '';
    const whole = text.slice(0, text.lastIndexOf('\n') + 1);
    this.#tornAt = whole.length < text.length ? Buffer.byteLength(whole) : null;
    const lines = linesOf(whole, path.join(dir, SUITE_FILES.results));
    for (const line of lines) this.#keep(line);
    this.#storedCount = lines.length;
    this.records = readFailures(dir);
    this.#triage = readStored(dir, SUITE_FILES.triage, TRIAGE_FORMAT);
  }

  get triage(): Triage {
    return this.#triage ?? mergeTriage([]);
  }

  get lines(): UnitLine[] {
    return [...this.#lines.values()];
  }

  #keep(line: UnitLine): void {
    const key = keyOf(line.cell, line.place);
    const known = this.#lines.get(key);
    if (known === undefined || needsRetry(known) || (!isError(line) && line.valid === false))
      this.#lines.set(key, line);
  }

  /** What shows that results have been lost since they were written, if anything does. */
  damage(): string | null {
    const { lineCount = 0 } = this.head;
    if (this.#storedCount < lineCount)
      return `its ${SUITE_FILES.results} has only ${this.#storedCount} of ${plural(lineCount, 'result')}`;
    // Suites of earlier versions have no count, but their outcome and failures tell what they had found.
    const byCell = new Map<string, UnitLine[]>(this.head.cells.map(({ id }) => [id, []]));
    for (const line of this.lines) byCell.get(line.cell)?.push(line);
    const hasFailed = (lines: readonly UnitLine[]) =>
      lines.some((line) => !isError(line) && line.valid === false);
    const outcome = readOutcome(this.dir);
    const cut = outcome?.cells.find(({ id, ran, valid }) => {
      const lines = byCell.get(id) ?? [];
      return lines.length < ran || (valid === false && !hasFailed(lines));
    });
    if (cut !== undefined) return `its ${SUITE_FILES.results} lacks results of ${cut.id}`;
    if (this.#triage !== null) return null;
    if (outcome?.history !== undefined) return `its ${SUITE_FILES.triage} is missing`;
    const failure = this.records[0]?.id;
    if (failure === undefined || hasFailed(this.lines)) return null;
    return `its ${SUITE_FILES.results} lacks the result of the failure ${failure}`;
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
    for (const line of lines) this.#keep(line);
    this.#results ??= this.#open();
    for (const line of lines) this.#results.append(`${JSON.stringify(line)}\n`);
    this.#results.flush();
    this.#storedCount += lines.length;
    if (lines.some((line) => isError(line) || line.valid !== true)) this.recordLineCount();
  }

  #open(): AppendFile {
    const [file, tornAt] = [containedPath(this.dir, SUITE_FILES.results), this.#tornAt];
    guarded({ verb: 'write', path: file }, () => {
      // The files describe fewer results than there will be. The page of an unfinished suite says so itself.
      if (hasEnded(this.dir))
        for (const name of [SUITE_FILES.outcome, SUITE_FILES.page])
          rmSync(path.join(this.dir, name), { force: true });
      if (tornAt !== null) truncateSync(file, tornAt);
    });
    const safe = () => `${plural(this.#storedCount, 'result')} are safe, and --resume continues from there`;
    return new AppendFile(file, safe);
  }

  /** A file that was cut at a line boundary looks complete; the count in the head gives it away. */
  recordLineCount(): void {
    this.write(SUITE_FILES.head, storedText('suite', { ...this.head, lineCount: this.#storedCount }));
  }

  addTriage(...parts: readonly Partial<Triage>[]): void {
    this.#triage = mergeTriage([this.triage, ...parts]);
    this.write(SUITE_FILES.triage, storedText('suite', this.#triage));
  }

  /** The baseline that the suite started with, which `--resume` and `merge` use by default. */
  readBaseline(): Baseline | null {
    return readStored(this.dir, SUITE_FILES.baseline, BASELINE_FORMAT);
  }

  writeBaseline(baseline: Baseline): void {
    this.write(SUITE_FILES.baseline, storedText('suite', baseline));
  }

  /** A failure may get another id when it is identified, and must not stay under its earlier one. */
  removeFailuresExcept(ids: readonly string[]): void {
    const stale = failureFiles(this.dir)
      .map((name) => path.basename(name, '.json'))
      .filter((id) => !ids.includes(id));
    for (const name of stale.flatMap((id) => [`${id}.json`, `${id}.md`])) {
      const file = containedPath(this.dir, path.join(SUITE_FILES.failures, name));
      guarded({ verb: 'write', path: file }, () => rmSync(file, { force: true }));
    }
  }

  /** Writes a file atomically and returns its path. */
  write(name: string, text: string): string {
    return writeContained(this.dir, name, text);
  }

  close(): void {
    const isFlushed = this.#results?.isFlushed;
    try {
      this.#results?.close();
    } catch (thrown) {
      // After a failed write, which has been reported, closing only fails again.
      if (isFlushed) throw thrown;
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
  if (head !== null) return { ...head, cells: head.cells.map(withDrawsFaults) };
  throw new BadInputError(
    'no-such-suite',
    `${displayPath(dir)} holds no suite: there is no ${SUITE_FILES.head} in it`,
  );
}

/** In suites of earlier versions, only the name of the column tells. */
function withDrawsFaults(cell: SuiteCell): SuiteCell {
  return { ...cell, drawsFaults: cell.drawsFaults ?? /(^|: )drawn faults( on \S+)?$/.test(cell.column) };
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
  return failureFiles(dir).flatMap(
    (name) => readStored(dir, path.join(SUITE_FILES.failures, name), FAILURE_FORMAT) ?? [],
  );
}

function failureFiles(dir: string): string[] {
  let names: string[];
  try {
    names = readdirSync(containedPath(dir, SUITE_FILES.failures));
  } catch (thrown) {
    if (isMissing(thrown)) return [];
    throw thrown;
  }
  return names.filter((name) => name.endsWith('.json')).sort();
}
