/** Gives every client a process number, whether the file has numbers, names or no processes at all. */
import type { OpType, ProcessId } from '../core/history/op.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import { PROCESS_MAX, processField } from '../store/op-parser.ts';

const NAMES_SHOWN_MAX = 8;

/** The clients that a file names: a range of numbers, or names. Both are empty if it has no processes. */
export interface Clients {
  readonly lowest: number;
  readonly highest: number;
  readonly names: readonly string[];
}

/** Whether no two of the files can have a client in common. */
export function areDistinct(files: readonly Clients[]): boolean {
  const names = files.flatMap((file) => file.names);
  const ranges = files.filter(({ highest }) => highest >= 0).sort((a, b) => a.lowest - b.lowest);
  const areApart = ranges.slice(1).every(({ lowest }, i) => lowest > ranges[i]!.highest);
  return areApart && new Set(names).size === names.length;
}

type Style = 'number' | 'name' | 'absent';

export class Processes {
  #style: Style | undefined;
  #lowest = Number.POSITIVE_INFINITY;
  #highest = -1;
  readonly #numbers = new Map<string, number>();
  readonly #names = new Map<number, string>();
  /** For each number from `successor`, the first number of its client. */
  readonly #origins = new Map<number, number>();

  constructor({ areNames }: { readonly areNames: boolean }) {
    if (areNames) this.#style = 'name';
  }

  get areAbsent(): boolean {
    return this.#style === 'absent';
  }

  get areNumbers(): boolean {
    return this.#style === 'number';
  }

  /** Throws `LineError`. */
  idOf(process: unknown, type: OpType): ProcessId {
    if (typeof process === 'string' && !/^\d+$/.test(process)) return this.#named(process, type);
    if (this.#style === 'name' && (typeof process === 'string' || typeof process === 'number'))
      return this.#named(String(process), type);
    if (process === undefined && this.#adopt('absent')) return this.#named('', type);
    const id = processField(typeof process === 'string' ? Number(process) : process) as number;
    if (!this.#adopt('number')) throw this.#mixed(process);
    this.addNumber(id);
    return id;
  }

  /** Registers a valid number, in a file whose processes `areNumbers`. */
  addNumber(id: number): void {
    if (id > this.#highest) this.#highest = id;
    if (id < this.#lowest) this.#lowest = id;
  }

  /** Call it before `fresh`. */
  clients(): Clients {
    const names = this.#style === 'name' ? [...new Set(this.#names.values())] : [];
    return { lowest: this.#lowest, highest: this.areNumbers ? this.#highest : -1, names };
  }

  /** A number that no process has had. With numbered processes, call it only after the last `idOf`. */
  fresh(): number {
    if (this.#highest === PROCESS_MAX) throw new LineError(`process numbers exceed ${PROCESS_MAX}`);
    return ++this.#highest;
  }

  /** A `fresh` number for a client that begins a call while its previous one may still be running. */
  successor(process: number): number {
    const id = this.fresh();
    if (!this.areAbsent) this.#origins.set(id, this.#origins.get(process) ?? process);
    return id;
  }

  #adopt(style: Style): boolean {
    this.#style ??= style;
    return this.#style === style;
  }

  #named(name: string, type: OpType): ProcessId {
    if (/nemesis/i.test(name)) return 'nemesis';
    // In Jepsen, a named process among numbered ones is not a client.
    if (this.#style === 'number' && type === 'info') return 'nemesis';
    if (!(this.areAbsent && name === '') && !this.#adopt('name')) throw this.#mixed(name);
    const id = this.#numbers.get(name) ?? this.#numberFor(name);
    // The operation may still take effect, so the client continues as a new process.
    if (type === 'info') this.#numbers.delete(name);
    return id;
  }

  /** `worker-3` is process 3 if that is free. */
  #numberFor(name: string): number {
    const suffix = Number(/(?<!\d)\d{1,4}$/.exec(name)?.[0]);
    const id = Number.isNaN(suffix) || this.#names.has(suffix) ? this.fresh() : suffix;
    this.#highest = Math.max(this.#highest, id);
    this.#numbers.set(name, id);
    this.#names.set(id, name);
    return id;
  }

  #mixed(process: unknown): LineError {
    const above = { number: 'have numbers', name: 'have names', absent: 'have none' }[this.#style!];
    return new LineError(`"process" is ${excerpt(JSON.stringify(process))}, but the clients above ${above}`);
  }

  notes(): string[] {
    return [...this.#nameNotes(), ...this.#successorNotes()];
  }

  #successorNotes(): string[] {
    if (this.#origins.size === 0) return [];
    const pairs = [...this.#origins].slice(0, NAMES_SHOWN_MAX).map(([id, origin]) => `${origin} as ${id}`);
    return [
      'if a client starts a call while its previous one may still be running, the order of those calls is ' +
        'not checked, and the client continues under a new number: ' +
        `${pairs.join(', ')}${this.#origins.size > NAMES_SHOWN_MAX ? ', …' : ''}`,
    ];
  }

  #nameNotes(): string[] {
    if (this.#style !== 'name') return [];
    const pairs = [...this.#names].slice(0, NAMES_SHOWN_MAX).map(([id, name]) => `${excerpt(name)} is ${id}`);
    return [`processes are numbered: ${pairs.join(', ')}${this.#names.size > NAMES_SHOWN_MAX ? ', …' : ''}`];
  }
}
