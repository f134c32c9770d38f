/**
 * Sets that are updated by read-modify-write under an etcd lock, as in Jepsen's analysis of etcd 3.4.3. A
 * lease can expire without its holder noticing, so a write is only safe if its transaction checks the lock.
 */
import type { AsyncClient, Completion, Invocation, ServerNode } from '../../../src/index.ts';
import { EtcdApi, type HeldLock } from './api.ts';

/** The shortest lease that etcd grants, and a hundred times what a holder needs. */
const LEASE_S = 2;
/** Simulated work between the read and the write. */
const WORK_MS = 20;

export class SetClient implements AsyncClient {
  readonly #api: EtcdApi;
  readonly #isFenced: boolean;

  constructor({ host, settings }: ServerNode) {
    this.#api = new EtcdApi(host);
    this.#isFenced = settings.locks === 'fenced';
  }

  async invoke({ f, key, value }: Invocation): Promise<Completion> {
    const name = `set/${key}`;
    if (f === 'read') return { type: 'ok', value: await this.#elements(name) };
    const lock = await this.#api.lock(`lock/${key}`, LEASE_S);
    const elements = new Set(await this.#elements(name)).add(value as number);
    await new Promise((resolve) => setTimeout(resolve, WORK_MS));
    const isWritten = await this.#write(lock, name, JSON.stringify([...elements]));
    // If the revocation fails, the lease expires; the write stands either way.
    await this.#api.unlock(lock).catch(() => {});
    return isWritten ? { type: 'ok' } : { type: 'fail', error: 'precondition-failed' };
  }

  close(): void {
    this.#api.close();
  }

  async #elements(name: string): Promise<number[]> {
    return JSON.parse((await this.#api.get(name)) ?? '[]') as number[];
  }

  async #write(lock: HeldLock, name: string, text: string): Promise<boolean> {
    if (this.#isFenced) return this.#api.putWhileHeld(lock, name, text);
    await this.#api.put(name, text);
    return true;
  }
}
