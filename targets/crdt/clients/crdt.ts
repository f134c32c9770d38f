/** Client for the `crdt` workload. Uses the node in its region, without a session. */

import { crdtTypeOf } from '../../../checkers/crdt/types.ts';
import type { ClientProgram, Completion, Env, Invocation, NodeId } from '../../../src/index.ts';
import { Caller } from '../caller.ts';
import type { Message } from '../messages.ts';
import type { Command } from '../requests.ts';
import { settingsOf } from '../settings.ts';
import type { MapField } from '../types/map.ts';
import { probe } from './probes.ts';

export class CrdtClient implements ClientProgram<Message> {
  readonly #caller: Caller;
  readonly #isVaried: boolean;
  readonly #probe: () => readonly Command[];

  constructor(env: Env<Message>, node: NodeId) {
    const isProbing = settingsOf(env).requests === 'probing';
    this.#caller = new Caller(env, node, isProbing ? { token: null } : {});
    this.#probe = () => (isProbing ? probe(env.random) : []);
    this.#isVaried = settingsOf(env).requests === 'varied';
  }

  invoke({ f, key, value }: Invocation, done: (completion: Completion) => void): void {
    const type = crdtTypeOf(key);
    const text = value === null ? '' : String(value);
    const isElement = f === 'add' || f === 'remove';
    const [at, written] = isElement ? [text, ''] : ['', text];
    const isMap = this.#isVaried && type === 'or-set';
    const command = isMap
      ? onFields(f, String(key), text)
      : { f, type, ...addressOf(String(key)), at, value: written };
    this.#caller.call(
      f === 'read' ? [command] : [command, ...this.#probe()],
      done,
      ({ values: [result], seen }, replica) => {
        if (f !== 'read') return { type: 'ok', value: { replica } };
        const read = isMap ? (result as readonly MapField[]).map(({ path }) => path[0]) : result;
        return { type: 'ok', value: { value: numbersIn(read), replica, ...(seen.length > 0 && { seen }) } };
      },
    );
  }

  onMessage(from: NodeId, message: Message): void {
    this.#caller.onMessage(from, message);
  }

  close(): void {
    this.#caller.close();
  }
}

/** How an element is added to a map, by its remainder. */
const FIELD_UPDATES = [
  { type: 'g-counter', f: 'increment' },
  { type: 'pn-counter', f: 'decrement' },
  { type: 'mv-register', f: 'write' },
] as const;

/** The fields of a map form an OR-set: clearing one removes only the updates that it has observed. */
function onFields(f: string, key: string, element: string): Command {
  if (f === 'read') return { f, type: 'map', key, path: [], at: '', value: '' };
  const update =
    f === 'add' ? FIELD_UPDATES[Number(element) % FIELD_UPDATES.length]! : { type: 'map', f: 'clear' };
  return { ...update, key, path: [element], at: '', value: '1' };
}

/** Elements and values are strings in the store and numbers in the workload. */
export function numbersIn(value: unknown): unknown {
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
