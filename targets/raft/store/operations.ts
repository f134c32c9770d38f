/**
 * Executes the operations of a transaction in order, and encodes each result:
 *
 *   result:  (1 | key | version) for each item | 0 | count | more
 */
import {
  MalformedError,
  Reader,
  readListHead,
  readValue,
  Writer,
  writeListHead,
  writeValue,
} from '../../../src/index.ts';
import type { Leases } from './leases.ts';
import { OPERATION, TransactionAborted } from './protocol.ts';
import type { RequestReader } from './request-reader.ts';
import { Slice } from './slice.ts';
import { Version } from './version.ts';
import type { Range, Visit } from './version-reader.ts';
import type { Versions } from './versions.ts';

/** Limits on the bytes that a range returns and the keys that one operation deletes, to bound stalls. */
const RESPONSE_BYTES_MAX = 1_000_000;
const DELETED_MAX = 10_000;

export class Operations {
  readonly #versions: Versions;
  readonly #leases: Leases;
  readonly #response: Writer;
  /** The lease granted by the current transaction, or 0. */
  #granted = 0;

  readonly #key = new Slice();
  readonly #range = { from: new Slice(), to: new Slice() };
  readonly #operand = new Slice();
  readonly #found = new Slice();
  readonly #version = new Version();
  readonly #reader = new Reader(new Uint8Array(0));
  readonly #writer = new Writer();
  readonly #written = new Slice();

  constructor(versions: Versions, leases: Leases, response: Writer) {
    this.#versions = versions;
    this.#leases = leases;
    this.#response = response;
  }

  /** Executes the operations in this part of the request. */
  run(request: RequestReader, part: Slice): void {
    this.#granted = 0;
    request.moveTo(part);
    while (request.offset < part.end) this.#runOne(request);
  }

  #runOne(request: RequestReader): void {
    const f = request.u8();
    switch (f) {
      case OPERATION.get:
        this.#get(request);
        return;
      case OPERATION.range:
        this.#getRange(request);
        return;
      case OPERATION.count:
        this.#count(request);
        return;
      case OPERATION.put:
        this.#put(request);
        return;
      case OPERATION.delete:
        this.#end(this.#versions.remove(request.key(this.#key)) ? 1 : 0);
        return;
      case OPERATION['delete-range']:
        this.#deleteRange(request.range(this.#range));
        return;
      case OPERATION.append:
        this.#append(request);
        return;
      case OPERATION.add:
        this.#add(request);
        return;
      case OPERATION.grant:
        this.#grant(request.varint());
        return;
      case OPERATION.revoke:
        this.#revoke(request.varint());
        return;
      default:
        throw new MalformedError(`unknown operation ${f}`);
    }
  }

  // ---- results ----------------------------------------------------------------------------------

  readonly #addItem: Visit = (key, version) => {
    this.#response.u8(1).varint(key.length).raw(key.bytes, key.start, key.end);
    this.#response.varint(version.length).raw(version.bytes, version.start, version.end);
    return true;
  };

  #end(count: number, more = false): void {
    this.#response.u8(0).varint(count).bool(more);
  }

  // ---- reads ------------------------------------------------------------------------------------

  #get(request: RequestReader): void {
    const key = request.key(this.#key);
    const revision = this.#revisionOf(request);
    const { reader } = this.#versions;
    const exists = revision === 0 ? reader.find(key, this.#found) : reader.findAt(revision, key, this.#found);
    if (exists) this.#addItem(key, this.#found);
    this.#end(exists ? 1 : 0);
  }

  #getRange(request: RequestReader): void {
    const range = request.range(this.#range);
    const revision = this.#revisionOf(request);
    const limit = request.varint() || Number.POSITIVE_INFINITY;
    const full = this.#response.length + RESPONSE_BYTES_MAX;
    let count = 0;
    let more = false;
    this.#visit(revision, range, (key, version) => {
      more = count === limit || this.#response.length > full;
      if (more) return false;
      count++;
      return this.#addItem(key, version);
    });
    this.#end(count, more);
  }

  #count(request: RequestReader): void {
    const range = request.range(this.#range);
    const revision = this.#revisionOf(request);
    let count = revision === 0 ? this.#versions.reader.count(range) : 0;
    if (revision !== 0) this.#visit(revision, range, () => ++count > 0);
    this.#end(count);
  }

  #visit(revision: number, range: Range, visit: Visit): void {
    if (revision === 0) this.#versions.reader.range(range, visit);
    else this.#versions.reader.rangeAt(revision, range, visit);
  }

  /** 0 means the current revision. */
  #revisionOf(request: RequestReader): number {
    const revision = request.varint();
    if (revision > this.#versions.revision) throw TransactionAborted.of('future');
    if (revision !== 0 && revision < this.#versions.compacted) throw TransactionAborted.of('compacted');
    return revision;
  }

  // ---- writes -----------------------------------------------------------------------------------

  #put(request: RequestReader): void {
    const key = request.key(this.#key);
    const lease = this.#leaseOf(request.varint());
    this.#versions.put(key, request.sized(this.#operand), lease);
    this.#end(1);
  }

  #leaseOf(code: number): number {
    if (code === 0) return 0;
    const lease = code === 1 ? this.#granted : code - 1;
    if (lease === 0 || !this.#leases.has(lease)) throw TransactionAborted.of('no-lease');
    return lease;
  }

  #deleteRange(range: Range): void {
    const found: Slice[] = [];
    this.#versions.reader.range(range, (key) => {
      if (found.length === DELETED_MAX) return false;
      found.push(new Slice().set(key.toBytes()));
      return true;
    });
    for (const key of found) this.#versions.remove(key);
    this.#end(found.length, found.length === DELETED_MAX);
  }

  /**
   * Loads the key's current version, whose lease the update keeps. Returns false if the key does not exist.
   */
  #hasValue(key: Slice): boolean {
    const exists = this.#versions.reader.find(key, this.#found);
    if (exists) this.#version.read(this.#found, this.#reader);
    else this.#version.lease = 0;
    return exists;
  }

  #append(request: RequestReader): void {
    const key = request.key(this.#key);
    const element = request.sized(this.#operand);
    let length: number | null = 0;
    let rest = this.#written.set(element.bytes, element.start, element.start);
    if (this.#hasValue(key)) {
      const { bytes, start, end } = this.#version.value;
      length = readListHead(this.#reader.reset(bytes, start, end));
      rest = this.#written.set(bytes, this.#reader.offset, end);
    }
    if (length === null) throw TransactionAborted.of('not-a-list');
    writeListHead(length + 1, this.#writer.clear());
    this.#writer.raw(rest.bytes, rest.start, rest.end).raw(element.bytes, element.start, element.end);
    this.#putWritten(key);
    this.#end(length + 1);
  }

  #add(request: RequestReader): void {
    const key = request.key(this.#key);
    const amount = this.#decoded(request.sized(this.#operand));
    const number = this.#hasValue(key) ? this.#decoded(this.#version.value) : 0;
    if (typeof number !== 'number' || typeof amount !== 'number') throw TransactionAborted.of('not-a-number');
    writeValue(number + amount, this.#writer.clear());
    this.#putWritten(key);
    this.#versions.reader.find(key, this.#found);
    this.#addItem(key, this.#found);
    this.#end(1);
  }

  #decoded({ bytes, start, end }: Slice): unknown {
    return readValue(this.#reader.reset(bytes, start, end));
  }

  #putWritten(key: Slice): void {
    const value = this.#written.set(this.#writer.buffer, 0, this.#writer.length);
    this.#versions.put(key, value, this.#version.lease);
  }

  #grant(ttlMs: number): void {
    this.#granted = this.#leases.grant(ttlMs);
    this.#end(this.#granted);
  }

  #revoke(lease: number): void {
    if (!this.#leases.has(lease)) throw TransactionAborted.of('no-lease');
    const count = this.#leases.revoke(lease, DELETED_MAX);
    this.#end(count, this.#leases.has(lease));
  }
}
