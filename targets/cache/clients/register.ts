/**
 * The client for the `register`, `table` and `staleness` workloads. Only `staleness` reads carry a staleness
 * bound.
 */
import {
  type ClientProgram,
  type Completion,
  type Env,
  type Invocation,
  type NodeId,
  Reader,
  readValue,
  Writer,
  writeValue,
} from '../../../src/index.ts';
import { CacheClient, changeOf, getOf, type Outcome, type Write } from '../client.ts';
import type { Message } from '../messages.ts';
import { F, STATUS } from '../requests.ts';
import { settingsOf } from '../settings.ts';

export class RegisterClient implements ClientProgram<Message> {
  readonly #client: CacheClient;

  readonly #isBehind: boolean;

  constructor(env: Env<Message>) {
    this.#client = new CacheClient(env);
    this.#isBehind = settingsOf(env).writes === 'behind';
  }

  invoke({ f, key, value }: Invocation, done: (completion: Completion) => void): void {
    const name = `register-${key}`;
    const onOutcome = (outcome: Outcome) => done(completionOf(outcome, f === 'read'));
    if (f === 'read') this.#client.send(getOf(name, value === null ? 0 : (value as number)), onOutcome);
    else this.#client.send(changeOf(name, writeOf(f, value), this.#isBehind), onOutcome);
  }

  onMessage(from: NodeId, message: Message): void {
    this.#client.onMessage(from, message);
  }

  close(): void {
    this.#client.close();
  }
}

/** Writing null removes the key. */
function writeOf(f: string, value: unknown): Write {
  if (f === 'write') return value === null ? { f: F.remove } : { f: F.put, value: toBytes(value) };
  const [expected, next] = value as [unknown, unknown];
  return { f: F.compareAndSet, value: toBytes(next), expected: toBytes(expected) };
}

/** Maps an outcome to a completion. Timeouts are indeterminate. */
export function completionOf(outcome: Outcome, isRead: boolean): Completion {
  if (outcome === 'rejected') return { type: 'fail', error: 'unavailable' };
  if (outcome === 'timeout' || outcome.status === STATUS.unknown) return { type: 'info', error: 'timeout' };
  if (outcome.status === STATUS.mismatch) return { type: 'fail', error: 'precondition-failed' };
  if (outcome.status === STATUS.tooLarge) return { type: 'fail', error: 'malformed-request' };
  if (!isRead) return { type: 'ok' };
  return { type: 'ok', value: outcome.value === null ? null : fromBytes(outcome.value) };
}

export function toBytes(value: unknown): Uint8Array {
  const writer = new Writer(64);
  writeValue(value, writer);
  return writer.bytesCopy();
}

export function fromBytes(bytes: Uint8Array): unknown {
  return readValue(new Reader(bytes));
}
