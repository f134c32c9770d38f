/** Register client for the `causal` workload. Each process is one session, across all nodes. */
import type { ClientProgram, Completion, Env, Invocation, NodeId } from '../../../src/index.ts';
import { Caller } from '../caller.ts';
import type { Message } from '../messages.ts';

export class CausalClient implements ClientProgram<Message> {
  readonly #caller: Caller;

  constructor(env: Env<Message>, node: NodeId) {
    this.#caller = new Caller(env, node, { keepsSession: true });
  }

  invoke({ f, key, value }: Invocation, done: (completion: Completion) => void): void {
    const command = { f, type: 'lww-register', key: `causal-${key}`, path: [], at: '', value: String(value) };
    this.#caller.call([command], done, ({ values: [read] }) =>
      f === 'read' ? { type: 'ok', value: read === null ? null : Number(read) } : { type: 'ok' },
    );
  }

  onMessage(from: NodeId, message: Message): void {
    this.#caller.onMessage(from, message);
  }

  close(): void {
    this.#caller.close();
  }
}
