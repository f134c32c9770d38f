/** Encodes requests. The store reads them in place, so variable-size fields are length-prefixed. */
import { Reader, Writer, writeValue } from '../../../src/index.ts';
import {
  type Comparison,
  IS,
  type KeyRange,
  type LeaseName,
  OPERATION,
  type Operation,
  REQUEST,
  type ReadOperation,
  type Transaction,
  WHAT,
} from './protocol.ts';

const utf8 = new TextEncoder();
/** Reserved lease codes: no lease, and this transaction's lease. Other leases are encoded as id + 1. */
const NO_LEASE = 0;
const GRANTED = 1;
/** Up to this size, V8 allocates a typed array on its own heap, which is cheap. */
const ON_HEAP_BYTES = 64;
const VARINT_BYTES_MAX = 8;

/** A command that executes a conditional transaction. */
export function transaction({
  if: conditions = [],
  do: operations,
  else: fallback = [],
}: Transaction): Uint8Array {
  const to = new Writer(ON_HEAP_BYTES).u8(REQUEST.transaction).varint(conditions.length);
  for (const condition of conditions) writeComparison(condition, to);
  for (const branch of [operations, fallback])
    to.sized(() => {
      for (const operation of branch) writeOperation(operation, to);
    });
  // A view would force a short array off the heap, and a copy of a long one costs a second buffer.
  return to.length > ON_HEAP_BYTES ? to.bytesView() : to.bytesCopy();
}

/** A command that discards the history before `revision`. */
export function compaction(revision: number): Uint8Array {
  return new Writer(16).u8(REQUEST.compact).varint(revision).bytesCopy();
}

/** A query that executes several reads atomically. */
export function reads(operations: readonly ReadOperation[]): Uint8Array {
  return transaction({ do: operations });
}

/** A query for the changes to a range, starting at `revision`. */
export function changes(range: KeyRange & { readonly revision: number }): Uint8Array {
  const to = new Writer(64).u8(REQUEST.changes).varint(range.revision);
  writeRange(range, to);
  return to.bytesCopy();
}

/** The same `changes` query with a different start revision. */
export function changesFrom(query: Uint8Array, revision: number): Uint8Array {
  const reader = new Reader(query, 1);
  reader.varint();
  return new Writer(query.length + 8)
    .u8(REQUEST.changes)
    .varint(revision)
    .raw(query, reader.offset)
    .bytesCopy();
}

/** A query that restarts the lease's TTL. It fails with `no-lease` if the lease is gone. */
export function keepAlive(lease: number): Uint8Array {
  return new Writer(16).u8(REQUEST.keepAlive).varint(lease).bytesCopy();
}

/**
 * Combines independent requests, which execute in order as if sent separately. Use `splitBatch` on the
 * response.
 */
export function batch(requests: readonly Uint8Array[]): Uint8Array {
  const bytes = requests.reduce((sum, { length }) => sum + VARINT_BYTES_MAX + length, 1);
  const to = new Writer(bytes).u8(REQUEST.batch);
  for (const request of requests) to.bytes(request);
  return to.bytesView();
}

function writeComparison({ key, what, is, to: operand }: Comparison, to: Writer): void {
  to.string(key).u8(WHAT.indexOf(what)).u8(IS.indexOf(is));
  if (what === 'value') writeSized(operand, to);
  else to.varint(operand as number);
}

function writeOperation(operation: Operation, to: Writer): void {
  to.u8(OPERATION[operation.f]);
  switch (operation.f) {
    case 'get':
      to.string(operation.key).varint(operation.revision ?? 0);
      return;
    case 'range':
      writeRange(operation, to);
      to.varint(operation.revision ?? 0).varint(operation.limit ?? 0);
      return;
    case 'count':
      writeRange(operation, to);
      to.varint(operation.revision ?? 0);
      return;
    case 'put':
      writeSized(operation.value, to.string(operation.key).varint(leaseCode(operation.lease)));
      return;
    case 'delete':
      to.string(operation.key);
      return;
    case 'delete-range':
      writeRange(operation, to);
      return;
    case 'append':
      writeSized(operation.element, to.string(operation.key));
      return;
    case 'add':
      writeSized(operation.amount, to.string(operation.key));
      return;
    case 'grant':
      to.varint(operation.ttlMs);
      return;
    case 'revoke':
      to.varint(operation.lease);
  }
}

function leaseCode(lease: LeaseName | undefined): number {
  if (lease === undefined) return NO_LEASE;
  return lease === 'granted' ? GRANTED : lease + 1;
}

function writeSized(value: unknown, to: Writer): void {
  to.sized(() => writeValue(value, to));
}

/** Writes the inclusive start and the exclusive end. An empty end means no upper bound. */
function writeRange({ from = '', to: end, prefix, after }: KeyRange, to: Writer): void {
  if (prefix === undefined) to.string(from).string(end ?? '');
  else to.string(after === undefined ? prefix : `${after}\0`).bytes(prefixEnd(utf8.encode(prefix)));
}

/** The exclusive end of a prefix range. UTF-8 has no 0xff byte, so the increment cannot overflow. */
function prefixEnd(prefix: Uint8Array): Uint8Array {
  if (prefix.length > 0) prefix[prefix.length - 1]! += 1;
  return prefix;
}
