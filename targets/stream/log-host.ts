/** Embeds the log in a node, as both a broker and a client. Messages between the two bypass the network. */
import { type Env, type NodeId, scopedEnv } from '../../src/index.ts';
import { BrokerClient, type LogMessage, LogNode } from '../log/system.ts';
import type { Message } from './messages.ts';

/** Maximum local round trips per turn. The rest waits for the next turn. */
const ROUNDS_MAX = 100;

export class LogHost {
  readonly link: BrokerClient;
  readonly #id: NodeId;
  readonly #node: LogNode;
  #toSelf: LogMessage[] = [];

  constructor(env: Env<Message>) {
    this.#id = env.id;
    const wrap = (message: LogMessage): Message => ({ kind: 'log', message });
    const outer = scopedEnv(env, { files: 'log-', wrap });
    const inner: Env<LogMessage> = {
      ...outer,
      send: (to, message) => {
        if (to === env.id) this.#toSelf.push(ownCopy(message));
        else outer.send(to, message);
      },
    };
    this.#node = new LogNode(inner);
    this.link = new BrokerClient(inner, env.id);
  }

  get broker(): LogNode {
    return this.#node;
  }

  start(): void {
    this.#node.onStart();
  }

  onMessage(from: NodeId, message: LogMessage): void {
    this.#node.onMessage(from, message);
    this.link.onMessage(message);
  }

  /** Call at the end of a turn, after everything that may send requests to the log. */
  endTurn(): void {
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const messages = this.#toSelf;
      this.#toSelf = [];
      for (const message of messages) this.onMessage(this.#id, message);
      this.#node.onTurnEnd();
      if (this.#toSelf.length === 0) return;
    }
  }

  hasTopic(name: string): boolean {
    return this.#node.hasTopic(name);
  }

  status(): Readonly<Record<string, string | number | boolean | null>> {
    return this.#node.status();
  }
}

/** The leader modifies a batch in place, and the sender may need the original for a retry. */
function ownCopy(message: LogMessage): LogMessage {
  if (message.kind !== 'request' || message.request.kind !== 'produce') return message;
  return { ...message, request: { ...message.request, batch: message.request.batch.slice() } };
}
