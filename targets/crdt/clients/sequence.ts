/** List client for the `sequence` workload. Uses the node in its region, without a session. */
import type { ClientProgram, Completion, Env, Invocation, NodeId } from '../../../src/index.ts';
import { insertionIndexOf } from '../../../workloads/sequence.ts';
import { Caller } from '../caller.ts';
import type { Message } from '../messages.ts';

export class SequenceClient implements ClientProgram<Message> {
  readonly #caller: Caller;

  constructor(env: Env<Message>, node: NodeId) {
    this.#caller = new Caller(env, node);
  }

  invoke({ f, key, value }: Invocation, done: (completion: Completion) => void): void {
    const address = { type: 'sequence', key: `sequence-${key}`, path: [] };
    const command =
      f === 'add'
        ? { ...address, f: 'insert', at: String(insertionIndexOf(Number(value))), value: String(value) }
        : { ...address, f, at: '', value: value === null ? '' : String(value) };
    this.#caller.call([command], done, ({ values, seen }, replica) => {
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
