/**
 * Client for the `goodput` workload: queries a database behind admission control. It gives up at its deadline
 * and ignores late responses.
 */
import type { ClientProgram, Completion, Env, Invocation, NodeId, Timer } from '../../../src/index.ts';
import type { Message } from '../messages.ts';

type Done = (completion: Completion) => void;

export class GoodputClient implements ClientProgram<Message> {
  readonly #env: Env<Message>;
  readonly #node: NodeId;
  #id = 0;
  #done: Done | null = null;
  #timer: Timer | null = null;

  constructor(env: Env<Message>, node: NodeId) {
    this.#env = env;
    this.#node = node;
  }

  invoke({ value }: Invocation, done: Done): void {
    const { priority, patienceMs } = value as { readonly priority: number; readonly patienceMs: number };
    this.#done = done;
    this.#timer = this.#env.after(patienceMs, () => this.#end({ type: 'info', error: 'timeout' }));
    const query = { id: ++this.#id, priority, timeoutMs: patienceMs };
    this.#env.send(this.#node, { kind: 'query', query });
  }

  onMessage(_from: NodeId, message: Message): void {
    if (message.kind !== 'queried' || message.response.id !== this.#id) return;
    const { outcome, incarnation: life, served } = message.response;
    if (outcome === 'done') this.#end({ type: 'ok', value: { life, served } });
    else this.#end({ type: 'fail', error: 'unavailable' });
  }

  #end(completion: Completion): void {
    const done = this.#done;
    this.#timer?.cancel();
    this.#done = null;
    done?.(completion);
  }

  close(): void {
    this.#timer?.cancel();
  }
}
