/** `MessageChannel` with both ports in one program. Each message is an event. */
import { EventEmitter } from 'node:events';
import type { NodeHost } from '../host.ts';

type Listener = (event: unknown) => void;

export function messageChannelClass(host: NodeHost): object {
  class MessagePort extends EventEmitter {
    #peer: MessagePort | undefined;
    readonly #handle = host.handle();
    readonly #inbox: unknown[] = [];
    readonly #wrappers = new WeakMap<Listener, Listener>();
    #onmessage: Listener | null = null;
    #isClosed = false;

    constructor(peer?: MessagePort) {
      super();
      if (peer !== undefined) [this.#peer, peer.#peer] = [peer, this];
      this.unref();
      // As in Node, its first listener starts the port and makes it keep the program alive.
      const isBoundary = (type: string) => type === 'message' && this.listenerCount(type) === 0;
      this.on('newListener', (type) => {
        if (!isBoundary(type)) return;
        this.ref();
        for (const _ of this.#inbox) host.later(0, () => this.#deliver());
      });
      this.on('removeListener', (type) => isBoundary(type) && this.unref());
    }

    #deliver(): void {
      if (this.#inbox.length > 0 && this.listenerCount('message') > 0)
        this.emit('message', this.#inbox.shift());
    }

    postMessage(value: unknown, options: object[] | { transfer?: object[] } = []): void {
      const transfer = Array.isArray(options) ? options : (options.transfer ?? []);
      if (transfer.some((each) => each instanceof MessagePort))
        host.unsupported('transferring a MessagePort');
      const message = structuredClone(value, { transfer: transfer as never });
      const peer = this.#peer!;
      if (this.#isClosed) return;
      peer.#inbox.push(message);
      host.later(0, () => peer.#deliver());
    }

    close(): void {
      for (const port of this.#isClosed ? [] : [this, this.#peer!]) {
        port.#isClosed = true;
        const closing = host.handle();
        host.later(0, () => {
          for (const each of [closing, port.#handle]) each.close();
          port.emit('close');
        });
      }
      this.#inbox.length = 0;
    }

    addEventListener(type: string, listener: Listener, options?: { once?: boolean }): void {
      const wrapper: Listener = (data) => listener.call(this, new MessageEvent(type, { data }));
      this.#wrappers.set(listener, wrapper);
      this[options?.once ? 'once' : 'on'](type, wrapper);
    }

    removeEventListener(type: string, listener: Listener): void {
      this.off(type, this.#wrappers.get(listener) ?? listener);
    }

    get onmessage(): Listener | null {
      return this.#onmessage;
    }

    set onmessage(listener: Listener | null) {
      if (this.#onmessage) this.removeEventListener('message', this.#onmessage);
      this.#onmessage = listener;
      if (listener) this.addEventListener('message', listener);
    }

    start(): void {}

    ref(): void {
      this.#handle.ref();
    }

    unref(): void {
      this.#handle.unref();
    }

    hasRef(): boolean {
      return this.#handle.isReferenced;
    }
  }

  return class MessageChannel {
    readonly port1 = new MessagePort();
    readonly port2 = new MessagePort(this.port1);
  };
}
