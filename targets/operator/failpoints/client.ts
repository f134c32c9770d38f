/**
 * Sets a failpoint on one node and keeps resending it, because a restart clears it: see `Target.failpoints`.
 */
import type {
  ClientProgram,
  Completion,
  Env,
  FailpointOrder,
  Invocation,
  NodeId,
  Timer,
} from '../../../src/index.ts';
import type { Message } from '../messages.ts';

const RESEND_MS = 200;

export class FailpointClient implements ClientProgram<Message> {
  readonly #env: Env<Message>;
  #number = 0;
  /**
   * The latest request per failpoint and node. Removed once the node confirms that the failpoint is cleared.
   */
  readonly #pending = new Map<
    string,
    { number: number; mode: string; timer: Timer; done(completion: Completion): void }
  >();

  constructor(env: Env<Message>) {
    this.#env = env;
  }

  invoke({ f: name, value }: Invocation, done: (completion: Completion) => void): void {
    const { node, mode } = value as FailpointOrder;
    const number = ++this.#number;
    const send = () => {
      this.#pending.get(name + node)?.timer.cancel();
      this.#pending.set(name + node, { number, mode, done, timer: this.#env.after(RESEND_MS, send) });
      this.#env.send(node, { kind: 'set-failpoint', number, name, mode });
    };
    send();
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.kind !== 'failpoint-set') return;
    const pending = this.#pending.get(message.name + from);
    if (pending?.number !== message.number) return;
    pending.done({ type: 'ok', value: message.hits });
    if (pending.mode !== '') return;
    this.#pending.delete(message.name + from);
    pending.timer.cancel();
  }

  close(): void {
    for (const { timer } of this.#pending.values()) timer.cancel();
  }
}
