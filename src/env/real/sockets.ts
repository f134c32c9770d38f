/**
 * Sockets that read into one shared buffer. A `data` event allocates a buffer per read and passes through the
 * stream machinery, which is a fifth of the cost of a small message.
 */
import { connect, type OnReadOpts, Socket, type SocketConstructorOpts } from 'node:net';

/** Receives the bytes of one read. The next read of any socket overwrites them. */
export type OnBytes = (bytes: Uint8Array) => void;

/** Provides a socket that passes its input to `onBytes`. */
export type OpenSocket = (onBytes: OnBytes) => Socket;

const RECEIVED = new Uint8Array(256 * 1024);

function readingInto(onBytes: OnBytes): OnReadOpts {
  const { buffer } = RECEIVED;
  return {
    buffer: RECEIVED,
    callback(size) {
      onBytes(new Uint8Array(buffer, 0, size));
      return true;
    },
  };
}

export function dial(host: string, port: number, onBytes: OnBytes): Socket {
  return connect({ host, port, onread: readingInto(onBytes) });
}

/**
 * Takes over a socket of a server with `pauseOnConnect`. Servers have no `onread` option, so the native
 * handle moves to a new socket. A runtime that does not expose the handle falls back to `data` events.
 */
export function adopt(accepted: Socket, onBytes: OnBytes): Socket {
  const internal = accepted as { _handle?: { useUserBuffer?: unknown } | null };
  const handle = internal._handle;
  if (typeof handle?.useUserBuffer !== 'function') {
    // A chunk is a `Buffer`, whose `slice` does not copy.
    const onData = (chunk: Buffer) => onBytes(new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.length));
    return accepted.on('data', onData).resume();
  }
  const socket = new Socket({ handle, onread: readingInto(onBytes) } as SocketConstructorOpts);
  internal._handle = null;
  // The server counts the connection until its original socket is destroyed.
  return socket.once('close', () => accepted.destroy());
}
