/** Makes the calls that run SQL on one connection, and follows their transactions. */
import type { Call, Transaction, Value } from './call.ts';
import { UNKNOWN_WRITE } from './facts.ts';
import { type SqlFacts, sqlFacts } from './sql/sql-facts.ts';
import type { Wire } from './wire.ts';

const UNKNOWN: SqlFacts = { ...UNKNOWN_WRITE, name: '', statements: [UNKNOWN_WRITE], tokens: [] };

export class SqlCalls {
  readonly #wire: Wire;
  readonly #protocol: 'postgres' | 'mysql';
  #isAutocommit = true;
  #transaction: Transaction | undefined;
  /** The latest write of the transaction. */
  #write: SqlFacts | undefined;

  constructor(wire: Wire, protocol: 'postgres' | 'mysql') {
    this.#wire = wire;
    this.#protocol = protocol;
  }

  /** `text` is undefined for a prepared statement that the decoder has not seen, which may write. */
  query(text: string | undefined, parameters: readonly Value[] = []): Call {
    const facts = text === undefined ? UNKNOWN : sqlFacts(text, this.#protocol);
    const call = this.#wire.draft(this.#protocol, 'query', facts);
    call.text = text ?? '';
    call.parameters = parameters;
    for (const { kind } of facts.statements) {
      const beginsImplicitly = !this.#isAutocommit && (kind === 'read' || kind === 'write');
      if (kind === 'begin' || beginsImplicitly) this.#transaction ??= { begin: call };
      call.transaction ??= this.#transaction;
      if (this.#transaction === undefined) call.hasEffect ||= kind === 'write';
      else if (kind === 'write') {
        // A function that may write, such as one that notifies, says less than a write to a table.
        if (facts.writes.length > 0 || this.#write?.writes[0] === undefined) this.#write = facts;
      } else if (kind === 'commit') {
        call.hasEffect ||= this.#write !== undefined;
        // The commits of different transactions are different steps.
        if (this.#write?.writeName !== undefined && facts.writeName === undefined)
          call.name = `COMMIT after ${this.#write.writeName}`;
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
    this.#write = undefined;
  }
}
