/** Client for the `crdt` workload. Uses the node in its region, without a session. */
import type { ClientProgram, Completion, Env, Invocation, NodeId } from '../../../src/index.ts';
import { crdtTypeOf } from '../../../workloads/crdt.ts';
import { Caller } from '../caller.ts';
import type { Message } from '../messages.ts';

export class CrdtClient implements ClientProgram<Message> {
  readonly #caller: Caller;

  constructor(env: Env<Message>, node: NodeId) {
    this.#caller = new Caller(env, node);
  }

  invoke({ f, key, value }: Invocation, done: (completion: Completion) => void): void {
    const type = crdtTypeOf(key);
    const text = value === null ? '' : String(value);
    const isElement = f === 'add' || f === 'remove';
    const [at, written] = isElement ? [text, ''] : ['', text];
    const command = { f, type, ...addressOf(String(key)), at, value: written };
    this.#caller.call([command], done, ({ values, seen }, replica) =>
      f === 'read'
        ? { type: 'ok', value: { value: numbersIn(values[0]), replica, seen } }
        : { type: 'ok', value: { replica } },
    );
  }

  onMessage(from: NodeId, message: Message): void {
    this.#caller.onMessage(from, message);
  }

  close(): void {
    this.#caller.close();
  }
}

/** Elements and values are strings in the store and numbers in the workload. */
function numbersIn(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(Number);
  return value === null ? null : Number(value);
}

/**
 * Stores every second object as a map field, to exercise maps. All g-counters are fields too, so that the map
 * has two fields of one type.
 */
function addressOf(key: string): { readonly key: string; readonly path: readonly string[] } {
  return Number(key.slice(key.lastIndexOf('-') + 1)) % 2 === 0 && crdtTypeOf(key) !== 'g-counter'
    ? { key, path: [] }
    : { key: 'objects', path: ['of', key] };
}
