/**
 * An application whose table is migrated while in use, for the `migration` workload. It follows only the
 * protocol in `../schema/tables.ts`: while its lease lasts, it reads its version's column without checking
 * the schema. Then it is redeployed with either of the readable versions.
 */
import type { ClientFactory, Completion, Env } from '../../../src/index.ts';
import {
  allItems,
  commandStep,
  type Item,
  queryStep,
  type RaftMessage,
  type StoreStep,
  storeClient,
} from '../../raft/system.ts';
import type { ColumnChange } from '../databases.ts';
import { completed, keysOfTable, type Row, schemaIn, unchanged } from '../schema/tables.ts';

const TABLE = 'counts';
const KEYS = keysOfTable(TABLE);
const LEASE_MS = 800;
const OLD_RATIO = 0.05;

const columnOf = (version: number) => `v${version}`;
/** Odd versions store amounts in half units. */
const unitOf = (version: number) => 1 + (version % 2);

export function changeTo(version: number): ColumnChange {
  const multiplyBy = unitOf(version) / unitOf(version - 1);
  return { table: TABLE, version, from: columnOf(version - 1), to: columnOf(version), multiplyBy };
}

class Application {
  readonly #env: Env<RaftMessage>;
  #version = 0;

  constructor(env: Env<RaftMessage>) {
    this.#env = env;
  }

  get #reader(): string {
    return KEYS.readers(this.#version) + this.#env.id;
  }

  /** Reads the rows with this prefix, first registering as a reader of a version if necessary. */
  #rows(
    prefix: string,
    next: (rows: readonly Item[], schema: Item | undefined) => Completion | StoreStep,
  ): StoreStep {
    return queryStep(
      [
        { f: 'get', key: this.#reader },
        { f: 'get', key: KEYS.schema },
        { f: 'range', prefix },
      ],
      ({ results }) => {
        const [reader, schema] = results.map(({ items }) => items[0]);
        return reader === undefined
          ? this.#register(schema, () => this.#rows(prefix, next))
          : next(allItems(results[2]!), schema);
      },
    );
  }

  #register(schema: Item | undefined, next: () => StoreStep): StoreStep {
    const { version, change: running } = schemaIn(schema);
    this.#version = version - Number(running?.phase === 'both' && this.#env.random.chance(OLD_RATIO));
    return commandStep(
      {
        if: [unchanged(KEYS.schema, schema)],
        do: [
          { f: 'grant', ttlMs: LEASE_MS },
          { f: 'put', key: this.#reader, value: null, lease: 'granted' },
          { f: 'add', key: KEYS.arrivals(this.#version), amount: 1 },
        ],
      },
      next,
    );
  }

  scan(): StoreStep {
    return this.#rows(KEYS.rows, (items) => {
      const version = this.#version;
      const rows = items.map(({ value }) => {
        const { id, [columnOf(version)]: amount } = value as Row;
        return [id, typeof amount === 'number' ? amount / unitOf(version) : null];
      });
      return { type: 'ok', value: { version, rows } };
    });
  }

  increment(id: unknown): StoreStep {
    const key = `${KEYS.rows}${id}.`;
    return this.#rows(key, ([item], schema) => {
      const column = columnOf(this.#version);
      const row = (item?.value ?? { id }) as Row;
      const value = completed(
        { ...row, [column]: Number(row[column] ?? 0) + unitOf(this.#version) },
        column,
        schemaIn(schema),
      );
      return commandStep(
        { if: [unchanged(KEYS.schema, schema), unchanged(key, item)], do: [{ f: 'put', key, value }] },
        ({ succeeded }) => (succeeded ? { type: 'ok' } : this.increment(id)),
      );
    });
  }
}

export const tableClient: ClientFactory<RaftMessage> = (env, node) => {
  const application = new Application(env);
  return storeClient(({ f, value }) => (f === 'scan' ? application.scan() : application.increment(value)))(
    env,
    node,
  );
};
