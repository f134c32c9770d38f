/** Makes the calls that run SQL on one connection, and follows their transactions. */
import type { Call, Transaction, Value } from './call.ts';
import { sqlFacts } from './sql/sql-facts.ts';
import type { Wire } from './wire.ts';

type SqlFacts = ReturnType<typeof sqlFacts>;

/** Most programs repeat a few statements. The others put values into the text, and no cache helps them. */
const CACHED_MAX = 128;
const UNKNOWN = { kind: 'write', change: 'unknown', reads: [], writes: [] } as const;

export class SqlCalls {
  readonly #wire: Wire;
  readonly #protocol: 'postgres' | 'mysql';
  readonly #cache = new Map<string, SqlFacts>();
  #isAutocommit = true;
  #transaction: Transaction | undefined;
  #hasWritten = false;
  /** The latest write of the transaction, such as `UPDATE accounts`. */
  #writeName: string | undefined;

  constructor(wire: Wire, protocol: 'postgres' | 'mysql') {
    this.#wire = wire;
    this.#protocol = protocol;
  }

  /** `text` is undefined for a prepared statement that the decoder has not seen, which may write. */
  query(text: string | undefined, parameters: readonly Value[] = []): Call {
    const facts = text === undefined ? undefined : this.#cachedFacts(text);
    const call = this.#wire.draft(this.#protocol, 'query', facts ?? { ...UNKNOWN, name: '' });
    call.text = text ?? '';
    call.parameters = parameters;
    for (const { kind } of facts?.statements ?? [UNKNOWN]) {
      const beginsImplicitly = !this.#isAutocommit && (kind === 'read' || kind === 'write');
      if (kind === 'begin' || beginsImplicitly) this.#transaction ??= { begin: call };
      call.transaction ??= this.#transaction;
      if (this.#transaction === undefined) call.hasEffect ||= kind === 'write';
      else if (kind === 'write') {
        this.#hasWritten = true;
        this.#writeName = facts?.writeName ?? this.#writeName;
      } else if (kind === 'commit') {
        call.hasEffect ||= this.#hasWritten;
        // The commits of different transactions are different steps.
        if (this.#writeName !== undefined && facts?.writeName === undefined)
          call.name = `COMMIT after ${this.#writeName}`;
      }
      if (kind === 'commit' || kind === 'rollback') this.#endTransaction(call);
    }
    return call;
  }

  /**
   * Takes the server's status after the latest call. The status shows what the SQL does not, such as an
   * implicit commit or a chained transaction.
   */
  onStatus(call: Call, isInTransaction: boolean, isAutocommit = true): void {
    this.#isAutocommit = isAutocommit;
    if (isInTransaction) this.#transaction ??= { begin: call };
    else this.#endTransaction(call);
  }

  #endTransaction(call: Call): void {
    if (this.#transaction !== undefined) this.#transaction.end = call;
    this.#transaction = undefined;
    this.#hasWritten = false;
    this.#writeName = undefined;
  }

  #cachedFacts(text: string): SqlFacts {
    let facts = this.#cache.get(text);
    if (facts === undefined) {
      if (this.#cache.size === CACHED_MAX) this.#cache.clear();
      facts = sqlFacts(text, this.#protocol);
      this.#cache.set(text, facts);
    }
    return facts;
  }
}
