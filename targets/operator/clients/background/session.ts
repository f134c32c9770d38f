/** Runs one script against a gateway of its own, inside a simulated client. */
import { assert, type Env, type NodeId, scopedEnv, type Timer } from '../../../../src/index.ts';
import { KubeGateway } from '../../gateway/gateway.ts';
import type { Message } from '../../messages.ts';
import type { Exchange, Reply, Script } from './http.ts';

/** Unavailable and timed out. A script cannot know the state after these, so it is abandoned. */
const INCONCLUSIVE: readonly unknown[] = [503, 504];
const GONE = 410;

export class Session {
  readonly #env: Env<Message>;
  readonly #gateway: KubeGateway;
  readonly #script: Script;
  /** The gateway has a timer for each of its calls, so without any it will never respond. */
  readonly #timers = new Set<Timer>();
  isOver = false;

  constructor(env: Env<Message>, node: NodeId, script: Script) {
    const after = (ms: number, fn: () => void): Timer => {
      if (this.isOver) return { cancel() {} };
      const timer = env.after(ms, () => {
        this.#timers.delete(timer);
        fn();
        this.#checkProgress();
      });
      this.#timers.add(timer);
      return {
        cancel: () => {
          this.#timers.delete(timer);
          timer.cancel();
        },
      };
    };
    this.#env = { ...scopedEnv(env, { files: '', wrap: (message: Message) => message }), after };
    this.#gateway = new KubeGateway(this.#env, node);
    this.#script = script;
    this.#resume({ status: 0, lines: [] });
  }

  onMessage(from: NodeId, message: Message): void {
    if (this.isOver) return;
    this.#gateway.onMessage(from, message);
    this.#checkProgress();
  }

  close(): void {
    this.isOver = true;
    for (const timer of this.#timers) timer.cancel();
  }

  #checkProgress(): void {
    assert(this.isOver || this.#timers.size > 0, 'the gateway completes every request');
  }

  #resume(reply: Reply): void {
    const last = reply.lines.at(-1) as { type?: string; object?: { code?: number } } | undefined;
    const code = last?.type === 'ERROR' ? last.object?.code : reply.status;
    const next = code === GONE || INCONCLUSIVE.includes(code) ? null : this.#script.next(reply);
    if (next === null || next.done) this.close();
    else this.#env.after(next.value.delayMs ?? 0, () => this.#send(next.value));
  }

  #send(exchange: Exchange): void {
    const lines: unknown[] = [];
    let status = 0;
    const response = {
      isOpen: true,
      begin(code: number) {
        assert(status === 0, 'a response begins once');
        status = code;
      },
      write: (part: string | Uint8Array) => {
        assert(status !== 0 && response.isOpen, 'only an open response is written to');
        lines.push(typeof part === 'string' ? JSON.parse(part) : [...part]);
        if (exchange.until?.(lines)) response.end();
      },
      end: () => {
        // In a turn of its own, or the gateway would report a failed expectation as a bad request.
        if (response.isOpen) this.#env.after(0, () => this.#resume({ status, lines }));
        response.isOpen = false;
      },
    };
    this.#gateway.onRequest(exchange, response);
  }
}
