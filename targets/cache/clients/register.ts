/**
 * The client for the `register`, `table` and `staleness` workloads. Only `staleness` reads carry a staleness
 * bound.
 */
import {
  type ClientProgram,
  type Completion,
  type Env,
  hashString,
  type Invocation,
  type NodeId,
  Reader,
  readValue,
  Writer,
  writeValue,
} from '../../../src/index.ts';
import { CacheClient, changeOf, getOf, type Outcome, type Write } from '../client.ts';
import type { Message } from '../messages.ts';
import { F, KEY_BYTES_MAX, STATUS } from '../requests.ts';
import { settingsOf } from '../settings.ts';
import { sendBackground } from './background.ts';

export class RegisterClient implements ClientProgram<Message> {
  readonly #env: Env<Message>;
  readonly #client: CacheClient;
  readonly #isBehind: boolean;
  readonly #paddingBytes: number;

  constructor(env: Env<Message>) {
    this.#env = env;
    this.#client = new CacheClient(env);
    this.#isBehind = settingsOf(env).writes === 'behind';
    this.#paddingBytes = settingsOf(env).paddingBytes;
  }

  invoke(op: Invocation, done: (completion: Completion) => void): void {
    if (settingsOf(this.#env).backgroundKeys)
      sendBackground(this.#env, this.#client, () => this.#send(op, done));
    else this.#send(op, done);
  }

  #send({ f, key, value }: Invocation, done: (completion: Completion) => void): void {
    // The padding of a key comes first, so that keys differ only in their last block.
    const padding = this.#paddingBytes === 0 ? 0 : (hashString(String(key)) >>> 0) % this.#paddingBytes;
    const name = `${'.'.repeat(Math.min(padding >> 3, KEY_BYTES_MAX / 2))}register-${key}`;
    const encode = (plain: unknown) => toBytes(padding === 0 ? plain : padded(plain, padding));
    const onOutcome = (outcome: Outcome) => {
      const completion = completionOf(outcome, f === 'read');
      const isPadded = padding > 0 && completion.type === 'ok' && Array.isArray(completion.value);
      done(isPadded ? { type: 'ok', value: unpadded(completion.value as unknown[], padding) } : completion);
    };
    if (f === 'read') this.#client.send(getOf(name, value === null ? 0 : (value as number)), onOutcome);
    else this.#client.send(changeOf(name, writeOf(f, value, encode), this.#isBehind), onOutcome);
  }

  onMessage(from: NodeId, message: Message): void {
    this.#client.onMessage(from, message);
  }

  close(): void {
    this.#client.close();
  }
}

/** Writing null removes the key. */
function writeOf(f: string, value: unknown, encode: (value: unknown) => Uint8Array): Write {
  if (f === 'write') return value === null ? { f: F.remove } : { f: F.put, value: encode(value) };
  const [expected, next] = value as [unknown, unknown];
  return { f: F.compareAndSet, value: encode(next), expected: encode(expected) };
}

/** The padding repeats the value, so that blocks of different values cannot be mixed up unnoticed. */
function padded(value: unknown, bytes: number): readonly [value: unknown, padding: string] {
  return [value, ''.padEnd(bytes, `${value} `)];
}

/** A value with the wrong padding is returned whole: no client has written it. */
function unpadded(stored: readonly unknown[], bytes: number): unknown {
  return stored[1] === padded(stored[0], bytes)[1] ? stored[0] : stored;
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
