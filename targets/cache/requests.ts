/**
 * The client protocol. Requests use a packed encoding, because there can be a million per second. A cache
 * reads them in place, and allocates an object only if it has to contact a store.
 */
import { MalformedError, Reader, Writer } from '../../src/index.ts';

/** The opcode byte. `trace` is a `get` that also reports which load fetched the value. */
export const F = { get: 0, put: 1, remove: 2, compareAndSet: 3, trace: 4 } as const;

/** Added to a write's opcode to request write-behind (`caching/write-behind.ts`). */
export const BEHIND = 8;

/** Maximum key and value sizes. */
export const KEY_BYTES_MAX = 1024;
export const VALUE_BYTES_MAX = 1 << 20;

/** The status byte. `rejected` and `tooLarge` had no effect. `unknown` is a write that may have had one. */
export const STATUS = { ok: 0, rejected: 1, mismatch: 2, unknown: 3, tooLarge: 4 } as const;

export interface Request {
  /** Chosen by the client and echoed in the reply. */
  readonly id: number;
  readonly f: (typeof F)[keyof typeof F];
  readonly key: string;
  /** For a read, the staleness bound in milliseconds. 0 requests a linearizable read. */
  readonly staleMs: number;
  /** For a write, use write-behind. */
  readonly isBehind: boolean;
  /** For a put or compare-and-set. */
  readonly value: Uint8Array;
  /** For a compare-and-set. */
  readonly expected: Uint8Array;
}

export interface Reply {
  readonly id: number;
  readonly status: (typeof STATUS)[keyof typeof STATUS];
  /** For a read, the value, or null if the key does not exist. */
  readonly value: Uint8Array | null;
  /** The number of caches to spread this key's reads over; more than 1 if it is hot. */
  readonly replicas: number;
}

const NO_BYTES = new Uint8Array(0);

export function isRead(f: number): boolean {
  return f === F.get || f === F.trace;
}

export function writeRequest({ id, f, key, isBehind, ...rest }: Request, to: Writer): void {
  const { staleMs, value, expected } = rest;
  to.u8(isBehind ? f + BEHIND : f)
    .varint(id)
    .string(key);
  if (isRead(f)) to.varint(staleMs);
  else if (f !== F.remove) to.bytes(value);
  if (f === F.compareAndSet) to.bytes(expected);
}

type Change = Pick<Request, 'f' | 'isBehind' | 'value' | 'expected'>;

/** Decodes the fields of a write that follow its key. */
export function readChange(kind: number, from: Reader): Change {
  const isBehind = kind >= BEHIND;
  const f = (isBehind ? kind - BEHIND : kind) as Request['f'];
  if (isRead(f) || f > F.compareAndSet) throw new MalformedError(`no request is of kind ${kind}`);
  const value = f === F.remove ? NO_BYTES : from.bytes();
  return { f, isBehind, value, expected: f === F.compareAndSet ? from.bytes() : NO_BYTES };
}

/** Encodes a reply, including its value if it has one. */
export function writeReply({ id, status, value, replicas }: Reply, to: Writer): void {
  to.varint(id)
    .u8(status)
    .u8(replicas)
    .bool(value !== null);
  if (value !== null) to.bytes(value);
}

/** Throws `MalformedError`. */
export function readReply(from: Reader): Reply {
  const id = from.varint();
  const status = from.u8() as Reply['status'];
  if (status > STATUS.tooLarge) throw new MalformedError(`no reply has status ${status}`);
  const replicas = from.u8();
  return { id, status, replicas, value: from.bool() ? from.bytes() : null };
}

/** The response to `trace`. */
export interface Traced {
  /** The id of the load, unique since the cache started. */
  readonly load: number;
  readonly value: Uint8Array | null;
}

export function tracedBytes({ load, value }: Traced): Uint8Array {
  const writer = new Writer(16 + (value?.length ?? 0)).varint(load).bool(value !== null);
  return (value === null ? writer : writer.bytes(value)).bytesCopy();
}

export function tracedFrom(bytes: Uint8Array): Traced {
  const from = new Reader(bytes);
  return { load: from.varint(), value: from.bool() ? from.bytes() : null };
}
