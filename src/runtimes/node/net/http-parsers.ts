/**
 * Releases the HTTP parsers of dead programs. A parser is a native object that lives until it is closed, and
 * it references its socket and so the whole program. Node frees it when the socket emits `close`, which the
 * sockets of a killed program never do.
 */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import type { NodeHost } from '../host.ts';
import type { Patches } from '../patches.ts';

/** The parts of Node's `HTTPParser` that the simulator uses. */
export interface HttpParser {
  /** Callbacks, by the constants of its class. */
  [callback: number]: (() => void) | null;
  onIncoming(request: IncomingMessage, keepAlive: boolean): number;
  close(): void;
}

export type ParsedSocket = Duplex & { parser?: HttpParser | null };

/**
 * Node keeps 1,000 idle parsers and closes any further one from a real immediate. Without the limit, the list
 * grows to the most connections that were open at once.
 */
export function keepHttpParsers(patches: Patches): void {
  const { parsers } = process.getBuiltinModule('_http_common') as { parsers: object };
  patches.set(parsers, 'max', Number.POSITIVE_INFINITY);
}

/** A kill can happen inside a parser's callback, so these wait for the start of the next program. */
const orphans: ParsedSocket[] = [];

export class ParserTracker {
  readonly #sockets = new Set<ParsedSocket>();

  constructor(host: NodeHost) {
    for (const socket of orphans.splice(0)) {
      socket.parser?.close();
      socket.parser = null;
    }
    host.onEnd(() => {
      for (const socket of this.#sockets) orphans.push(socket);
    });
  }

  /** `socket` has a parser or is about to get one. */
  track(socket: ParsedSocket): void {
    if (this.#sockets.has(socket)) return;
    this.#sockets.add(socket);
    socket.once('close', () => this.#sockets.delete(socket));
  }
}
