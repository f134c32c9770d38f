/** Reads and updates of `crdt` objects, round-robin over one connection per node. */
import type { Env, NodeId } from '../../../src/index.ts';
import type { Message } from '../../../targets/crdt/messages.ts';
import type { Command, Request } from '../../../targets/crdt/requests.ts';
import { Batched } from './batched.ts';
import type { Issue } from './closed-loop.ts';
import { KEYS, keyOf } from './put-load.ts';
import { Waiting } from './waiting.ts';

export class CrdtLoad {
  readonly #nodes: number;
  readonly #requests: Batched<Request>;
  readonly #waiting = new Waiting();

  constructor(env: Env<Message>) {
    this.#nodes = env.nodes.length;
    const send = (node: number, items: readonly Request[]) =>
      env.send(env.nodes[node]!, { kind: 'requests', items });
    this.#requests = new Batched(this.#nodes, send);
  }

  readonly read: Issue = (id, done) => this.#ask(id, { f: 'read', type: 'pn-counter' }, done);
  readonly increment: Issue = (id, done) =>
    this.#ask(id, { f: 'increment', type: 'pn-counter', value: '1' }, done);

  /** Sets of about ten elements. */
  readonly add: Issue = (id, done) =>
    this.#ask(id, { f: 'add', type: 'or-set', at: String(Math.floor(id / KEYS) % 10) }, done);

  #ask(id: number, command: Pick<Command, 'f' | 'type'> & Partial<Command>, done: () => void): void {
    this.#waiting.add(id, done);
    const { f, type, at = '', value = '' } = command;
    const whole = { f, type, key: keyOf(id), path: [], at, value };
    this.#requests.add(id % this.#nodes, { id, commands: [whole], session: null });
  }

  onMessage(_from: NodeId, message: Message): void {
    if (message.kind !== 'replies') return;
    for (const { id, status } of message.items) {
      if (status !== 'ok') throw new Error(`crdt answered ${status}`);
      this.#waiting.answer(id);
    }
  }
}
