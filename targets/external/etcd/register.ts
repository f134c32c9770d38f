/** Registers as etcd keys; compare-and-set is a transaction. */
import type { AsyncClient, Completion, Invocation, ServerNode } from '../../../src/index.ts';
import { EtcdApi } from './api.ts';

export class RegisterClient implements AsyncClient {
  readonly #api: EtcdApi;
  readonly #readsSerializable: boolean;

  constructor({ host, settings }: ServerNode) {
    this.#api = new EtcdApi(host);
    this.#readsSerializable = settings.reads === 'serializable';
  }

  async invoke({ f, key, value }: Invocation): Promise<Completion> {
    const register = `register/${key}`;
    if (f === 'read') {
      const found = await this.#api.get(register, this.#readsSerializable);
      return { type: 'ok', value: found === null ? null : Number(found) };
    }
    if (f === 'write') {
      await this.#api.put(register, String(value));
      return { type: 'ok' };
    }
    const [expected, next] = value as [number, number];
    const done = await this.#api.swap(register, String(expected), String(next));
    return done ? { type: 'ok' } : { type: 'fail', error: 'precondition-failed' };
  }

  close(): void {
    this.#api.close();
  }
}
