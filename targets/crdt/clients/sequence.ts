/** List client for the `sequence` workload. Uses the node in its region, without a session. */

import {
  type ClientProgram,
  type Completion,
  type Env,
  type Invocation,
  type NodeId,
  unreachable,
} from '../../../src/index.ts';
import { insertionIndexOf } from '../../../workloads/shared/sequence-positions.ts';
import { Caller } from '../caller.ts';
import type { Message } from '../messages.ts';
import { settingsOf } from '../settings.ts';

export class SequenceClient implements ClientProgram<Message> {
  readonly #caller: Caller;
  readonly #readsBack: boolean;

  constructor(env: Env<Message>, node: NodeId) {
    this.#caller = new Caller(env, node);
    this.#readsBack = settingsOf(env).requests === 'varied';
  }

  invoke({ f, key, value }: Invocation, done: (completion: Completion) => void): void {
    const address = { type: 'sequence', key: `sequence-${key}`, path: [] };
    const command =
      f === 'add'
        ? { ...address, f: 'insert', at: String(insertionIndexOf(Number(value))), value: String(value) }
        : { ...address, f, at: '', value: value === null ? '' : String(value) };
    const readBack = this.#readsBack && f === 'add' ? [{ ...address, f: 'read', at: '', value: '' }] : [];
    this.#caller.call([command, ...readBack], done, ({ values, seen }, replica) => {
      if (readBack.length > 0) checkInsert(values[1] as string[], Number(value));
      if (f !== 'read') return { type: 'ok', value: { replica } };
      return { type: 'ok', value: { value: (values[0] as string[]).map(Number), replica, seen } };
    });
  }

  onMessage(from: NodeId, message: Message): void {
    this.#caller.onMessage(from, message);
  }

  close(): void {
    this.#caller.close();
  }
}

/** A history does not show the list that an insert was applied to, so no checker can verify its index. */
function checkInsert(list: readonly string[], element: number): void {
  if (list[Math.min(insertionIndexOf(element), list.length - 1)] !== String(element))
    unreachable('an insert misses its index', { element, list });
}
