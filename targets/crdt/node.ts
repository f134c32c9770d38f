/** The node program. */
import type { Env, NodeId, NodeProgram } from '../../src/index.ts';
import type { Message } from './messages.ts';
import { Replica } from './replica/replica.ts';

/** Creates the replica. Planted bugs substitute a subclass. */
export type ReplicaFactory = (env: Env<Message>) => Replica;

export class CrdtNode implements NodeProgram<Message> {
  readonly #replica: Replica;

  constructor(env: Env<Message>, replica: ReplicaFactory = (own) => new Replica(own)) {
    this.#replica = replica(env);
  }

  onStart(): void {
    this.#replica.start();
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.kind === 'requests') this.#replica.onRequests(from, message.items);
    else if (message.kind === 'peer') this.#replica.onPeerItems(from, message.items);
    else if (message.kind === 'membership-request') this.#replica.onMembershipRequest(from, message);
  }

  onTurnEnd(): void {
    this.#replica.endTurn();
  }

  role(): string {
    return this.#replica.role();
  }

  status(): Readonly<Record<string, string | number | boolean | null>> {
    return this.#replica.status();
  }
}
