/**
 * Advances a migration to its next phase. Progress is stored in the database, in the same transactions as the
 * rows, so a migration takes effect once even if it is interrupted at any point or run by two operators at
 * once.
 */
import type { Completion } from '../../../src/index.ts';
import {
  type Comparison,
  commandStep,
  type Item,
  queryStep,
  type StoreOperation,
  type StoreStep,
} from '../../raft/system.ts';
import { isFields, isSame } from '../api/objects.ts';
import type { ColumnChange, MigrationProgress } from '../databases.ts';
import { completed, keysOfTable, schemaIn, type TableKeys, type TableSchema, unchanged } from './tables.ts';

const BATCH_ROWS = 100;

type Next = Completion | StoreStep;

/** The migration state as read, with guards that hold for as long as it is unchanged. */
export interface MigrationState {
  readonly schema: TableSchema;
  readonly cursor: string;
  readonly guards: readonly Comparison[];
}

export class Migrator {
  protected readonly change: ColumnChange;
  readonly #keys: TableKeys;
  /** Halved on each conflict with writers, so that some batch eventually commits. */
  #batchRows: number;
  readonly #batchRowsMax: number;

  constructor({ table, version, from, to, multiplyBy }: ColumnChange, batchRows = BATCH_ROWS) {
    this.#batchRows = batchRows;
    this.#batchRowsMax = batchRows;
    this.change = { table, version, from, multiplyBy, ...(to !== undefined && { to }) };
    this.#keys = keysOfTable(table);
  }

  /** Completes with a `MigrationProgress`. */
  advance(): StoreStep {
    const keys = this.#keys;
    const gets = [keys.schema, keys.cursor, keys.applied(this.change.version)].map(
      (key) => ({ f: 'get', key }) as const,
    );
    return queryStep(gets, ({ results }) => {
      const [schema, cursor, applied] = results.map(({ items }) => items[0]);
      const guards = [unchanged(keys.schema, schema), unchanged(keys.cursor, cursor)];
      return this.resume(
        { schema: schemaIn(schema), cursor: String(cursor?.value ?? keys.rows), guards },
        applied?.value,
      );
    });
  }

  /** `applied` is the change that was started under this version number, if any. */
  protected resume(state: MigrationState, applied: unknown): Next {
    const { table, version } = this.change;
    const { version: readable, change: running } = state.schema;
    if (applied === undefined) {
      if (readable === version - 1 && running === undefined) return this.expand(state);
      return progress('Waiting', `${table} has to come to version ${version - 1} first`);
    }
    if (!isSame(applied, this.change))
      return progress(
        'Refused',
        `version ${version} is ${JSON.stringify(applied)}: use that spec, or the next version number`,
      );
    if (running?.version !== version) return this.#complete();
    return running.phase === 'both' ? this.#awaitReaders(state) : this.#sweep(state);
  }

  protected expand({ guards }: MigrationState): Next {
    const { change } = this;
    const started: StoreOperation = { f: 'put', key: this.#keys.applied(change.version), value: change };
    const schema: TableSchema = { version: change.version - 1, change: { ...change, phase: 'filling' } };
    return this.#commit(
      guards,
      [started, ...this.#enter(schema)],
      progress('Backfilling', 'writers fill both columns'),
    );
  }

  /** Backfills the new column, or clears the old one, in one batch of rows. */
  #sweep({ schema, cursor, guards }: MigrationState): Next {
    const { change } = this;
    return queryStep(
      [{ f: 'range', from: cursor, to: this.#keys.rowsEnd, limit: this.#batchRows }],
      ({ results }) => {
        const { items, more } = results[0]!;
        const rewritten = ({ value }: Item) =>
          isFields(value) ? completed(value, change.from, schema) : value;
        const old = items.filter((item) => !isSame(rewritten(item), item.value));
        const all = [...guards, ...old.map((item) => unchanged(item.key, item))];
        const puts = old.map((item): StoreOperation => ({ f: 'put', key: item.key, value: rewritten(item) }));
        if (more)
          return this.#commit(all, [
            ...puts,
            { f: 'put', key: this.#keys.cursor, value: `${items.at(-1)!.key}\0` },
          ]);
        const { version } = change;
        if (schema.change!.phase === 'clearing')
          return this.#commit(all, [...puts, ...this.#enter({ version })], this.#complete());
        return this.#commit(all, [
          ...puts,
          ...this.#enter({ version, change: { ...change, phase: 'both' } }),
        ]);
      },
    );
  }

  /** The old column stays while it has readers. A reader that registers after the count fails the guard. */
  #awaitReaders({ guards }: MigrationState): Next {
    const old = this.change.version - 1;
    const key = this.#keys.arrivals(old);
    return queryStep(
      [
        { f: 'count', prefix: this.#keys.readers(old) },
        { f: 'get', key },
      ],
      ({ results: [readers, arrivals] }) => {
        if (readers!.count === 0) return this.#contract([...guards, unchanged(key, arrivals!.items[0])]);
        return progress(
          'WaitingForReaders',
          `both versions can be read, and some still read ${old}: upgrade them`,
        );
      },
    );
  }

  #contract(guards: readonly Comparison[]): Next {
    const { change } = this;
    const schema: TableSchema = { version: change.version, change: { ...change, phase: 'clearing' } };
    return this.#commit(
      guards,
      this.#enter(schema),
      progress('Contracting', `the column ${change.from} is being removed`),
    );
  }

  #complete(): Completion {
    return progress('Complete', `${this.change.table} has come to version ${this.change.version}`);
  }

  #enter(value: TableSchema): StoreOperation[] {
    return [
      { f: 'put', key: this.#keys.schema, value },
      { f: 'delete', key: this.#keys.cursor },
    ];
  }

  /** Commits under the guards. On a conflict, or if `end` is omitted, it re-reads the state and continues. */
  #commit(guards: readonly Comparison[], operations: readonly StoreOperation[], end?: Completion): Next {
    return commandStep({ if: guards, do: operations }, ({ succeeded }) => {
      this.#batchRows = succeeded
        ? Math.min(this.#batchRowsMax, 2 * this.#batchRows)
        : Math.ceil(this.#batchRows / 2);
      return succeeded && end !== undefined ? end : this.advance();
    });
  }
}

function progress(phase: MigrationProgress['phase'], message: string): Completion {
  return { type: 'ok', value: { phase, message } };
}
