/** Joins the statements of each transaction, which a file has as operations of their own. */
import { History, NONE } from '../core/history/history.ts';
import type { CompletionType, Op, ProcessId } from '../core/history/op.ts';
import { excerpt } from '../store/line-error.ts';
import { microName } from './accesses.ts';
import { EarlierLineError } from './line-order.ts';
import { meaningOfWord, wordOf } from './outcome-words.ts';
import { highestProcess } from './reused-processes.ts';
import { argumentOf, typeNamed } from './vocabulary.ts';

/** Where an event came from. A statement without an id is a transaction of its own. */
export interface StatementSource {
  /** Identifies the transaction in the whole file. */
  readonly transaction?: string | undefined;
  /** The number of the statement in its transaction. One that does not rise starts the next transaction. */
  readonly number?: number;
  readonly line: number;
}

/** The indices of the invocations of one transaction. */
type Statements = number[];

/** What a function such as `BEGIN`, `commit` or `rollback` does to a transaction. */
export function boundaryOf(f: unknown): 'begin' | 'commit' | 'abort' | undefined {
  if (typeNamed(f) === 'invoke') return 'begin';
  if (!endsTransaction(f)) return undefined;
  return meaningOfWord(wordOf(f)) === 'ok' ? 'commit' : 'abort';
}

/** Whether the word is one of those outcomes that only transactions have. */
export function endsTransaction(word: unknown): boolean {
  return (
    typeof word === 'string' &&
    /^(commit|abort|roll)/.test(wordOf(word)) &&
    meaningOfWord(wordOf(word)) !== undefined
  );
}

export class Transactions {
  readonly #history: History;
  readonly #sources: readonly StatementSource[];
  readonly #kindOf: (f: unknown) => unknown;
  readonly #boundaries: ReadonlySet<unknown>;

  /** `sources` has an entry for each event of the history. */
  constructor(history: History, sources: readonly StatementSource[], kindOf: (f: unknown) => unknown) {
    this.#history = history;
    this.#sources = sources;
    this.#kindOf = kindOf;
    this.#boundaries = new Set(history.fs.map((f) => boundaryOf(kindOf(f))));
  }

  /**
   * Each transaction lasts from the start of its first statement to the end of its last. `onEvent` receives
   * the index and the line of each new event. Throws `LineError`.
   */
  joined(onEvent?: (index: number, line: number) => void): History {
    const history = this.#history;
    const events = new Map<number, Pick<Op, 'type' | 'value'> & { readonly first: number }>();
    for (const statements of this.#grouped()) {
      const first = statements[0]!;
      const [type, accesses] = [this.#outcome(statements), this.#accesses(statements)];
      if (accesses.length === 0) continue;
      const argument = argumentOf('txn', accesses);
      const end = statements.reduce((last, each) => Math.max(last, history.pairOf(each)), NONE);
      events.set(first, { type: 'invoke', value: argument, first });
      if (end !== NONE) events.set(end, { type, value: type === 'ok' ? accesses : argument, first });
    }
    const joined = new History();
    let highest = highestProcess(history);
    const [processes, busy] = [new Map<number, ProcessId>(), new Set<ProcessId>()];
    for (const op of history) {
      const event = events.get(op.index);
      if (op.process === 'nemesis') joined.append(op);
      else if (event === undefined) continue;
      else {
        const { type, value, first } = event;
        if (type === 'invoke') processes.set(first, busy.has(op.process) ? ++highest : op.process);
        const process = processes.get(first)!;
        // A transaction with an unknown outcome occupies its process for ever.
        if (type === 'invoke') busy.add(process);
        else if (type !== 'info') busy.delete(process);
        joined.append({ type, process, f: 'txn', value, timeNs: op.timeNs });
      }
      onEvent?.(joined.length - 1, this.#sources[op.index]!.line);
    }
    return joined;
  }

  #grouped(): Statements[] {
    const history = this.#history;
    const all: Statements[] = [];
    const open = new Map<string | undefined, Statements>();
    for (let i = 0; i < history.length; i++) {
      if (history.typeAt(i) !== 'invoke' || !history.isClient(i)) continue;
      const [id, boundary] = [this.#sources[i]!.transaction, this.#boundaryAt(i)];
      const current = open.get(id) ?? [];
      const [number, previous] = [i, current.at(-1) ?? i].map((each) => this.#sources[each]!.number);
      const isFirst = boundary === 'begin' || (number !== undefined && number <= previous!);
      const statements = isFirst ? [] : current;
      if (statements.push(i) === 1) all.push(statements);
      if (boundary === 'commit' || boundary === 'abort') open.delete(id);
      // In a file that records each BEGIN, a statement without one commits by itself.
      else if (id !== undefined && (boundary === 'begin' || !this.#boundaries.has('begin')))
        open.set(id, statements);
    }
    return all;
  }

  #boundaryAt(index: number): ReturnType<typeof boundaryOf> {
    return boundaryOf(this.#kindOf(this.#history.fAt(index)));
  }

  #typeOf(invocation: number): CompletionType {
    const end = this.#history.pairOf(invocation);
    return end === NONE ? 'info' : (this.#history.typeAt(end) as CompletionType);
  }

  #outcome(statements: Statements): CompletionType {
    const last = statements.at(-1)!;
    const [boundary, type] = [this.#boundaryAt(last), this.#typeOf(last)];
    if (boundary === 'abort' || type === 'fail') return 'fail';
    const isAlone =
      statements.length === 1 &&
      (this.#boundaries.has('begin') || this.#sources[last]!.transaction === undefined);
    if (boundary !== 'commit' && this.#boundaries.has('commit') && !isAlone) return 'info';
    return statements.some((each) => this.#typeOf(each) === 'info') ? 'info' : type;
  }

  #accesses(statements: Statements): unknown[][] {
    const history = this.#history;
    const hasFailed = this.#outcome(statements) === 'fail';
    return statements.flatMap((index) => {
      // A transaction may continue after one of its statements has failed.
      if (this.#boundaryAt(index) !== undefined || (this.#typeOf(index) === 'fail' && !hasFailed)) return [];
      const { f, key = 'register', value } = history.op(index);
      const kind = this.#kindOf(f);
      const name = kind === 'delete' ? 'w' : microName(kind);
      if (name === undefined)
        throw new EarlierLineError(
          `a transaction can have reads, writes, deletes and appends, but this statement is ${excerpt(f)}`,
          this.#sources[index]!.line,
        );
      if (name !== 'r') return [[name, key, kind === 'delete' ? null : value]];
      const result = this.#typeOf(index) === 'ok' ? history.valueAt(history.pairOf(index)) : null;
      return [[name, key, result === '' ? null : result]];
    });
  }
}
