/**
 * Counter client for the `monotonic` workload. Each process is a session, so it never sees a counter
 * decrease.
 */
import type { ClientProgram, Completion, Env, Invocation, NodeId } from '../../../src/index.ts';
import { Caller } from '../caller.ts';
import type { Message } from '../messages.ts';

export class MonotonicClient implements ClientProgram<Message> {
  readonly #caller: Caller;

  constructor(env: Env<Message>, node: NodeId) {
    this.#caller = new Caller(env, node, { keepsSession: true });
  }

  invoke({ f, key }: Invocation, done: (completion: Completion) => void): void {
    const read = { f: 'read', type: 'g-counter', key: `monotonic-${key}`, path: [], at: '', value: '' };
    const commands = f === 'inc' ? [{ ...read, f: 'increment', value: '1' }, read] : [read];
    this.#caller.call(commands, done, ({ values }) => ({ type: 'ok', value: values.at(-1) }));
  }

  onMessage(from: NodeId, message: Message): void {
    this.#caller.onMessage(from, message);
  }

  close(): void {
    this.#caller.close();
  }
}
