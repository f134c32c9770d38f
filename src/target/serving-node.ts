/**
 * Tracks which node serves the operation of a client program. Clients follow redirects, so it is often not
 * the node that they were opened for.
 */
import type { NodeId } from '../core/node.ts';
import type { ClientProgram } from './target.ts';

/** An env that remembers where it last sent a message. */
interface Sender {
  lastRecipient: NodeId | undefined;
}

/** Receives messages in place of the program. */
export class ServingNodeTracker<M> {
  readonly #env: Sender;
  readonly #program: ClientProgram<M>;
  readonly onTurnEnd?: () => void;
  /** The sender of the message that is being handled. */
  #from: NodeId | undefined;

  constructor(env: Sender, program: ClientProgram<M> & { onTurnEnd?(): void }) {
    this.#env = env;
    this.#program = program;
    if (program.onTurnEnd !== undefined) this.onTurnEnd = program.onTurnEnd.bind(program);
  }

  /** Call before each invocation, so that an operation that sends nothing has no node. */
  reset(): void {
    this.#env.lastRecipient = undefined;
  }

  /** The sender of the message that completes the operation, or else the recipient of its last request. */
  get node(): NodeId | undefined {
    return this.#program.servingNode ?? this.#from ?? this.#env.lastRecipient;
  }

  onMessage(from: NodeId, message: M): void {
    this.#from = from;
    try {
      this.#program.onMessage(from, message);
    } finally {
      this.#from = undefined;
    }
  }
}
