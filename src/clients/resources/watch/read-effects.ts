/**
 * Tells the side effects of faultline's own reads from noise. The list shows `unread: true`, a reading
 * follows, and from then on the record has `unread: false`: that is a side effect, whichever record was read.
 * A count of views or an age moves again in the same record: only that is noise.
 */
import { sleep } from '../../timers.ts';
import { CONFIRMATION_MS, changesBetween, type FieldChange, isAmong } from './field-changes.ts';

/** The first two reads of a record by its id. */
export type ReadPair = readonly [first: unknown, second: unknown];
type Rows = ReadonlyMap<string, unknown>;

export interface Probe {
  /** The rows by their ids. Undefined if the list has failed. */
  list(): Promise<Rows | undefined>;
  read(id: string): Promise<unknown>;
  readonly mayChange: readonly string[];
  /** Receives the fields that change with each read, or by themselves. */
  readonly noise: Set<string>;
  readonly signal: AbortSignal | undefined;
}

export class ReadEffects {
  /** By id, what has changed for good since the first sight of a record. */
  readonly changes = new Map<string, readonly FieldChange[]>();
  /** The records that only their first read has found. */
  readonly gone = new Set<string>();
  /** A record has changed or may be gone, so a read of another one might add to the harm. */
  mustStop = false;
  readonly #probe: Probe;
  /** The records that were first read since the latest list. */
  readonly #unreviewed = new Map<string, ReadPair>();
  /** The fields in which a read has differed from the list. */
  readonly #suspected = new Set<string>();
  #rows: Rows;
  #hasReviewed = false;

  constructor(rows: Rows, probe: Probe) {
    this.#rows = rows;
    this.#probe = probe;
  }

  /** A list is expensive, so it follows only the first record and those that raise a new suspicion. */
  async add(id: string, reads: ReadPair): Promise<void> {
    if (reads[1] === null) {
      await sleep(CONFIRMATION_MS, this.#probe.signal);
      if ((await this.#probe.read(id)) === null) this.gone.add(id);
      this.mustStop = this.gone.size > 0;
      return;
    }
    this.#unreviewed.set(id, reads);
    const { size } = this.#suspected;
    for (const { field } of changesBetween(this.#rows.get(id), reads[1])) this.#suspected.add(field);
    const hasMoved = this.#unexplained(changesBetween(...reads)).length > 0;
    if (this.#hasReviewed && !hasMoved && this.#suspected.size === size) return;
    const rows = await this.#probe.list();
    if (rows !== undefined) await this.review(rows);
  }

  /** Compares a new list with the previous one. */
  async review(rows: Rows): Promise<void> {
    const changesOf = (id: string): FieldChange[] =>
      this.#unexplained([
        ...changesBetween(...(this.#unreviewed.get(id) ?? [undefined, undefined])),
        ...changesBetween(this.#rows.get(id), rows.get(id)),
      ]);
    const suspects = (): string[] => [...this.#rows.keys()].filter((id) => changesOf(id).length > 0);
    // A field that changes once in each of several records does not keep moving.
    const addNoise = (id: string, before: unknown, after: unknown): void => {
      for (const { field } of changesBetween(before, after))
        if (changesOf(id).some((each) => each.field === field)) this.#probe.noise.add(field);
    };
    // A counter moves again at once, but the time of the last read may take a second.
    for (const pauseMs of [0, CONFIRMATION_MS]) {
      if (suspects().length === 0) break;
      if (pauseMs > 0) await sleep(pauseMs, this.#probe.signal);
      for (const [id, [, second]] of this.#unreviewed) addNoise(id, second, await this.#probe.read(id));
      for (const [id, row] of (await this.#probe.list()) ?? []) addNoise(id, rows.get(id), row);
    }
    for (const id of suspects()) this.changes.set(id, [...changesOf(id), ...(this.changes.get(id) ?? [])]);
    this.mustStop ||= this.changes.size > 0 || rows.size < this.#rows.size;
    this.#unreviewed.clear();
    [this.#rows, this.#hasReviewed] = [rows, true];
  }

  #unexplained(changes: readonly FieldChange[]): FieldChange[] {
    const { noise, mayChange } = this.#probe;
    return changes.filter(({ field }) => !noise.has(field) && !isAmong(field, mayChange));
  }
}
