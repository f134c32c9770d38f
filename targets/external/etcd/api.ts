/**
 * A minimal client for etcd's JSON gateway, in which keys and values are base64, integers are strings, and
 * fields that are zero or false are omitted.
 */
import { JsonHttp } from '../shared/json-http.ts';

export const CLIENT_PORT = 2379;
export const PEER_PORT = 2380;

interface KeyValue {
  readonly value?: string;
}

/** A lock is held while this key exists; the key is deleted when the lease expires. */
export interface HeldLock {
  readonly key: string;
  readonly lease: string;
}

export class EtcdApi {
  readonly #http: JsonHttp;

  constructor(host: string) {
    this.#http = new JsonHttp(host, CLIENT_PORT);
  }

  /** Null if the key does not exist. A serializable read is served from the member's local state. */
  async get(key: string, serializable = false): Promise<string | null> {
    const { kvs = [] } = await this.#http.post<{ kvs?: KeyValue[] }>('/v3/kv/range', {
      key: encoded(key),
      serializable,
    });
    const [found] = kvs;
    return found === undefined ? null : Buffer.from(found.value ?? '', 'base64').toString();
  }

  async put(key: string, value: string): Promise<void> {
    await this.#http.post('/v3/kv/put', { key: encoded(key), value: encoded(value) });
  }

  /** Compare-and-set; resolves to whether the comparison succeeded. */
  swap(key: string, expected: string, next: string): Promise<boolean> {
    return this.#putIf(
      { key: encoded(key), target: 'VALUE', result: 'EQUAL', value: encoded(expected) },
      key,
      next,
    );
  }

  /** Writes only if the lock is still held; resolves to whether it was. */
  putWhileHeld({ key: held }: HeldLock, key: string, value: string): Promise<boolean> {
    return this.#putIf({ key: held, target: 'VERSION', result: 'GREATER', version: 0 }, key, value);
  }

  /** Waits for the lock, with a new lease. */
  async lock(name: string, leaseS: number): Promise<HeldLock> {
    const { ID: lease } = await this.#http.post<{ ID: string }>('/v3/lease/grant', { TTL: leaseS });
    const { key } = await this.#http.post<{ key: string }>('/v3/lock/lock', { name: encoded(name), lease });
    return { key, lease };
  }

  async unlock({ lease }: HeldLock): Promise<void> {
    await this.#http.post('/v3/lease/revoke', { ID: lease });
  }

  async #putIf(condition: object, key: string, next: string): Promise<boolean> {
    const { succeeded = false } = await this.#http.post<{ succeeded?: boolean }>('/v3/kv/txn', {
      compare: [condition],
      success: [{ requestPut: { key: encoded(key), value: encoded(next) } }],
    });
    return succeeded;
  }

  close(): void {
    this.#http.close();
  }
}

function encoded(text: string): string {
  return Buffer.from(text).toString('base64');
}
