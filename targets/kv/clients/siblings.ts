/** The client for the `siblings` workload. A write replaces exactly what its process last read. */
import type { ClientProgram, Completion, Env, Invocation, NodeId } from '../../../src/index.ts';
import type { VersionVector } from '../../shared/version-vector.ts';
import { Caller, completionOf, type NewRequest, type Outcome, READ } from '../caller.ts';
import { MAJORITY } from '../eventual/quorum.ts';
import type { Message } from '../messages.ts';
import { fromBytes, toBytes } from './values.ts';

export class SiblingsClient implements ClientProgram<Message> {
  readonly #caller: Caller;
  /** W. One replica is enough, but fallback nodes matter only if W is greater than 1. */
  readonly #replicas: number;
  /** The version vector last read for each key. */
  readonly #contexts = new Map<string, VersionVector>();

  constructor(env: Env<Message>, node: NodeId) {
    this.#caller = new Caller(env, node, { prefersOwnNode: true });
    this.#replicas = env.settings.quorums === 'sloppy' ? MAJORITY : 1;
  }

  invoke({ f, key = '', value }: Invocation, done: (completion: Completion) => void): void {
    const name = `siblings-${key}`;
    const context = this.#contexts.get(name) ?? [];
    const get: NewRequest = { ...READ, key: name, context, replicas: f === 'read' ? 1 : this.#replicas };
    if (f === 'read') this.#caller.send([get], (outcome) => done(this.#read(name, outcome)));
    else {
      const { value: written } = value as { readonly value?: unknown };
      const change: NewRequest =
        f === 'remove' ? { ...get, f: 'remove' } : { ...get, f: 'put', value: toBytes(written) };
      this.#caller.send([change], (outcome) => done(completionOf(outcome)));
    }
  }

  #read(key: string, outcome: Outcome): Completion {
    if (typeof outcome === 'string') return completionOf(outcome);
    const { state } = outcome[0]!;
    this.#contexts.set(key, state.seen);
    return { type: 'ok', value: state.siblings.map(({ value }) => fromBytes(value)) };
  }

  onMessage(from: NodeId, message: Message): void {
    this.#caller.onMessage(from, message);
  }

  close(): void {
    this.#caller.close();
  }
}
