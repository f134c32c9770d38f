/** Client for the `slots` workload. Each process holds at most one slot at a time. */
import type { ClientProgram, Completion, Env, Invocation, NodeId } from '../../../src/index.ts';
import { SlotClient } from '../client/slot-client.ts';
import type { Message } from '../messages.ts';

const WAIT_MS = 2000;
const ID_RANGE = 0x1000_0000_0000;

export class SlotsClient implements ClientProgram<Message> {
  readonly #slots: SlotClient;
  /** Prefix that makes hold ids unique across clients. */
  readonly #name: string;
  #holds = 0;

  constructor(env: Env<Message>, node: NodeId) {
    this.#name = `${env.id}-${env.random.int(ID_RANGE)}`;
    this.#slots = new SlotClient(env, node);
  }

  invoke({ f, key, value }: Invocation, done: (completion: Completion) => void): void {
    const name = String(key);
    if (f === 'release') {
      const op = { kind: 'release', key: name, hold: this.#hold } as const;
      this.#slots.do(op, WAIT_MS, (outcome) =>
        done(outcome === 'granted' ? { type: 'ok', value: null } : { type: 'info', error: 'timeout' }),
      );
      return;
    }
    const { slots, leaseMs } = value as { readonly slots: number; readonly leaseMs: number };
    this.#holds++;
    const op = { kind: 'hold', key: name, hold: this.#hold, slots, leaseMs } as const;
    this.#slots.do(op, WAIT_MS, (outcome) => {
      if (outcome === 'granted') done({ type: 'ok', value });
      else if (outcome === 'denied') done({ type: 'fail', error: 'unavailable' });
      else done({ type: 'info', error: 'timeout' });
    });
  }

  get #hold(): string {
    return `${this.#name}/${this.#holds}`;
  }

  onMessage(_from: NodeId, message: Message): void {
    this.#slots.onMessage(message);
  }

  close(): void {
    this.#slots.close();
  }
}
