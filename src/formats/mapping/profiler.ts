/** The sink of the first pass over a file, which builds its profile. */
import type { OpFields } from '../../store/op-parser.ts';
import { type CellReader, Spellings } from '../csv-cells.ts';
import { fieldNamed } from '../field-names.ts';
import type { RecordSink } from '../format.ts';
import { clockHour } from '../times.ts';
import { isOpType } from '../vocabulary.ts';
import { Profile } from './profile.ts';

/** Jepsen's own form leaves nothing to infer from later records, so these are enough to profile it. */
const JEPSEN_RECORDS_MAX = 200;

/** Thrown to end the pass early, because a format's reader cannot be paused. */
export const PROFILE_SUFFICES = Symbol('the profile suffices');

export class Profiler implements RecordSink {
  readonly profile = new Profile();
  readonly spellings = new Spellings();
  readonly takesTxnBuffers = false;
  readonly takesPlainTxns = false;
  readonly #line: () => number;
  readonly #ignored: readonly string[];
  #mayStop: boolean;

  constructor(
    line: () => number,
    { mayStop, ignored }: { readonly mayStop: boolean; readonly ignored: readonly string[] },
  ) {
    this.#ignored = ignored;
    this.#line = line;
    this.#mayStop = mayStop;
  }

  add(record: OpFields): void {
    const { profile } = this;
    profile.add(record, this.#line);
    this.#mayStop &&= isOpType(record.type) && record.process !== undefined;
    // A later record may be the first after midnight.
    this.#mayStop &&= clockHour(record.time) === undefined;
    if (!this.#mayStop || profile.head.size < JEPSEN_RECORDS_MAX) return;
    const isRenamed = (name: string) =>
      ['f', 'value', 'key'].some((field) => field !== name && field === fieldNamed(name));
    this.#mayStop = [...profile.topLevel.keys()].every(
      (name) => fieldNamed(name) !== 'output' && !isRenamed(name),
    );
    profile.isComplete = !this.#mayStop;
    if (this.#mayStop) throw PROFILE_SUFFICES;
  }

  /** Stands in for a pass over a file whose format fixes the columns. */
  addExample(record: OpFields): void {
    this.profile.add(record, this.#line);
    this.profile.isComplete = false;
  }

  addStandard(fields: OpFields): void {
    this.add(fields);
  }

  cellReader(name: string, mayGroup: boolean): CellReader {
    this.#mayStop = false;
    this.profile.isTable = true;
    return this.spellings.recorder(name, mayGroup);
  }

  ignores(name: string): boolean {
    return this.#ignored.includes(name);
  }

  startWithoutHeader(): void {
    this.profile.hasNames = false;
  }

  // The second pass reports everything that is not a record.
  addPlainTxn(): void {}
  addMetadata(): void {}
  skipComment(): void {}
  skipText(): void {}
  skipCutLine(): void {}
  startFinalPhase(): void {}
  note(): void {}
}
