/**
 * Operator client for the `membership` nemesis. Polls a node for its membership status, and repeats the join
 * or leave request until the node reports the desired status.
 */
import type { ClientProgram, Completion, Env, Invocation, NodeId, Timer } from '../../../src/index.ts';
import type { Message } from '../messages.ts';

const POLL_MS = 100;
const POLLS_MAX = 20;

interface PendingChange {
  readonly f: 'join' | 'leave';
  readonly node: NodeId;
  readonly done: (completion: Completion) => void;
  polls: number;
  /** The last epoch that the node reported; null before its first reply. */
  epoch: number | null;
}

export class MembershipClient implements ClientProgram<Message> {
  readonly #env: Env<Message>;
  #change: PendingChange | null = null;
  #lastId = 0;
  #timer: Timer | null = null;

  constructor(env: Env<Message>) {
    this.#env = env;
  }

  invoke(op: Invocation, done: (completion: Completion) => void): void {
    const f = op.f === 'join' ? 'join' : 'leave';
    this.#change = { f, node: String(op.value), done, polls: 0, epoch: null };
    this.#poll();
  }

  readonly #poll = (): void => {
    const { f, node, epoch, polls } = this.#change!;
    if (polls === POLLS_MAX) {
      this.#end({ type: 'info', error: 'timeout' });
      return;
    }
    this.#change!.polls++;
    const id = ++this.#lastId;
    this.#env.send(node, {
      kind: 'membership-request',
      id,
      f: epoch === null ? 'status' : f,
      epoch: epoch ?? 0,
    });
    this.#timer = this.#env.after(POLL_MS, this.#poll);
  };

  onMessage(_from: NodeId, message: Message): void {
    const change = this.#change;
    if (message.kind !== 'membership-status' || change === null || message.id !== this.#lastId) return;
    change.epoch = message.epoch;
    if (message.status === (change.f === 'join' ? 'in' : 'out')) this.#end({ type: 'ok' });
  }

  #end(completion: Completion): void {
    const { done } = this.#change!;
    this.close();
    done(completion);
  }

  close(): void {
    this.#change = null;
    this.#timer?.cancel();
  }
}
