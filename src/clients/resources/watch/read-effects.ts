/**
 * Tells the side effects of faultline's own reads from noise. The list shows `unread: true`, a read by id
 * follows, and from then on the record has `unread: false`: that is a side effect. A count of views moves
 * again with the next read, and an age also moves in the records that were not read: those are noise.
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
  readonly signal: AbortSignal | undefined;
}

export class ReadEffects {
  /** By id, what the first read of a record has changed for good. */
  readonly changes = new Map<string, readonly FieldChange[]>();
  /** The fields that change with each read, or by themselves. */
  readonly noise = new Set<string>();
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
    const listed = (id: string): FieldChange[] => changesBetween(this.#rows.get(id), rows.get(id));
    for (const id of rows.keys()) if (!this.#unreviewed.has(id)) this.#addNoise(listed(id));
    const suspects = (): [string, FieldChange[]][] =>
      [...this.#unreviewed].flatMap(([id, reads]) => {
        const changes = this.#unexplained([...changesBetween(...reads), ...listed(id)]);
        return changes.length > 0 ? [[id, changes]] : [];
      });
    // A counter moves again at once, but the time of the last read may take a second.
    for (const pauseMs of [0, CONFIRMATION_MS]) {
      if (suspects().length === 0) break;
      if (pauseMs > 0) await sleep(pauseMs, this.#probe.signal);
      for (const [id] of suspects())
        this.#addNoise(changesBetween(this.#unreviewed.get(id)![1], await this.#probe.read(id)));
      for (const [id, row] of (await this.#probe.list()) ?? [])
        this.#addNoise(changesBetween(rows.get(id), row));
    }
    for (const [id, changes] of suspects()) this.changes.set(id, changes);
    this.#unreviewed.clear();
    [this.#rows, this.#hasReviewed] = [rows, true];
  }

  #addNoise(changes: readonly FieldChange[]): void {
    for (const { field } of this.#unexplained(changes)) this.noise.add(field);
  }

  #unexplained(changes: readonly FieldChange[]): FieldChange[] {
    return changes.filter(({ field }) => !this.noise.has(field) && !isAmong(field, this.#probe.mayChange));
  }
}
