/** A test client that sends to one node and returns its reply uninterpreted. */
import type { ClientProgram, Completion, Env, Invocation, NodeId } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import type { Command } from '../requests.ts';

export class RawClient implements ClientProgram<Message> {
  readonly #env: Env<Message>;
  readonly #node: NodeId;
  #done: (completion: Completion) => void = () => {};

  constructor(env: Env<Message>, node: NodeId) {
    this.#env = env;
    this.#node = node;
  }

  /** `value` holds the other fields of one command, or of each in a list. Omitted fields are empty. */
  invoke({ f, key, value }: Invocation, done: (completion: Completion) => void): void {
    this.#done = done;
    const defaults = { f, key: String(key), type: '', path: [], at: '', value: '' };
    const commands = [value].flat().map((fields) => ({ ...defaults, ...(fields as Partial<Command>) }));
    this.#env.send(this.#node, { kind: 'requests', items: [{ id: 1, commands, session: null }] });
  }

  onMessage(_from: NodeId, message: Message): void {
    if (message.kind !== 'replies') return;
    const { status, values } = message.items[0]!;
    this.#done({ type: 'ok', value: status === 'ok' ? values[0] : `${status}: ${values[0]}` });
  }

  close(): void {
    this.#done = () => {};
  }
}
