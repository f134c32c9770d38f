/**
 * Histories that consist only of sessions of transactions, without times. Each session becomes a sequential
 * process. The sessions are interleaved round-robin to give every event an index; that order is meaningless
 * across processes, so checkers must not use real time.
 */
import { NONE } from '../core/history/history.ts';
import type { Key } from '../core/history/op.ts';
import { TxnPacker } from '../core/history/packed-txns.ts';
import type { RecordSink } from './format.ts';

export type MicroOp = readonly [f: 'r' | 'w', key: Key, value: number | string | null];

interface Txn {
  readonly aborted: boolean;
  /** Its packed offset, or the micro-operations themselves if they cannot be packed. */
  readonly at: number | readonly MicroOp[];
}

export class Sessions {
  /** By process number. */
  readonly #sessions = new Map<number, Txn[]>();
  readonly #packer = new TxnPacker();

  add(process: number, micros: readonly MicroOp[], { aborted = false } = {}): void {
    const session = this.#sessions.get(process) ?? [];
    this.#sessions.set(process, session);
    const at = this.#packer.pack(micros);
    session.push({ aborted, at: at === NONE ? micros : at });
  }

  /** Interleaves the sessions; `corrected` may rewrite a read's result. */
  giveTo(sink: RecordSink, corrected: (micro: MicroOp) => MicroOp = (micro) => micro): void {
    let running = [...this.#sessions];
    for (let round = 0; running.length > 0; round++) {
      for (const [process, session] of running) {
        const value = this.#microsOf(session[round]!).map(invoked);
        sink.addStandard({ type: 'invoke', process, f: 'txn', value });
      }
      for (const [process, session] of running) {
        const txn = session[round]!;
        const value = this.#microsOf(txn).map(txn.aborted ? invoked : corrected);
        sink.addStandard({ type: txn.aborted ? 'fail' : 'ok', process, f: 'txn', value });
      }
      running = running.filter(([, session]) => session.length > round + 1);
    }
    const count = this.#sessions.size;
    sink.note(`sessions, each taken as a process: ${count}; between them the order means nothing`);
  }

  #microsOf({ at }: Txn): readonly MicroOp[] {
    return typeof at === 'number' ? (this.#packer.unpack(at) as unknown as MicroOp[]) : at;
  }
}

/** The invocation, in which reads have no value yet. */
function invoked([f, key, value]: MicroOp): MicroOp {
  return [f, key, f === 'r' ? null : value];
}
