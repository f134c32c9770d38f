/**
 * Streams over HTTP. Each function takes the place of `Transport.send`, so a stream gets the credentials of
 * any other request. It resolves when the server has accepted the request, or to the whole rejection.
 */
import type { IncomingMessage } from 'node:http';
import { NotSent, type Response } from '../protocol.ts';
import { Unexpected } from '../result.ts';
import type { StreamListener } from '../stream.ts';
import { readResponse } from './body.ts';
import { JsonLines, MESSAGE_CHARS_MAX, parsedMessage, ServerSentEvents } from './framing.ts';
import type { Message } from './message.ts';
import type { Transport } from './transport.ts';

function accepted({ statusCode = 0, headers }: IncomingMessage): Response {
  return { isSuccess: true, status: statusCode, headers, body: null, text: '' };
}

/** Ends the stream at the first message that cannot be parsed. */
function deliver(listener: StreamListener, messages: () => Iterable<Response>): void {
  try {
    for (const message of messages()) listener.onMessage(message);
  } catch (error) {
    listener.onEnd(error);
  }
}

export function streamBody(
  transport: Transport,
  message: Message,
  isSse: boolean,
  listener: StreamListener,
): Promise<Response> {
  const headers = isSse ? { accept: 'text/event-stream', ...message.headers } : message.headers;
  return transport.send({ ...message, headers }, async (response, method) => {
    if (response.statusCode! >= 300) return readResponse(response, method);
    const encoding = response.headers['content-encoding'] ?? 'identity';
    if (encoding !== 'identity') throw new Unexpected(`the stream has the encoding "${encoding}"`);
    const framing = isSse ? new ServerSentEvents() : new JsonLines();
    listener.onOpen();
    response
      .setEncoding('utf8')
      .on('data', (text: string) => deliver(listener, () => framing.push(text)))
      .on('error', (error) => listener.onEnd(error))
      .on('end', () => {
        deliver(listener, () => framing.end());
        listener.onEnd();
      });
    return accepted(response);
  });
}

export interface OpenSocket {
  send(text: string): void;
  terminate(): void;
}

/** `onSocket` gets the socket before the listener learns that the stream is open. */
export async function streamWebSocket(
  transport: Transport,
  message: Message,
  listener: StreamListener,
  onSocket: (socket: OpenSocket) => void,
): Promise<Response> {
  const { default: WebSocket } = await import('ws');
  const { host, port, auth, agent, headers: all } = transport.requestOptions(message);
  const { 'sec-websocket-protocol': protocols, ...headers } = all;
  const scheme = transport.origin(message).startsWith('https') ? 'wss' : 'ws';
  const url = `${scheme}://${host.includes(':') ? `[${host}]` : host}:${port}${message.path}`;
  const options = { auth, agent, headers, perMessageDeflate: false, maxPayload: MESSAGE_CHARS_MAX };
  const socket = new WebSocket(url, protocols?.split(/\s*,\s*/) ?? [], options);
  return new Promise((resolve, reject) => {
    socket.on('error', (error: NodeJS.ErrnoException) =>
      reject(error.syscall === 'connect' ? new NotSent(error.message) : error),
    );
    socket.on('unexpected-response', (_, response) => {
      if (response.statusCode! >= 300) readResponse(response, 'GET').then(resolve, reject);
      else reject(new Unexpected('the server has not switched to WebSocket; check "stream"'));
    });
    socket.on('upgrade', (response) =>
      socket.on('open', () => {
        socket.on('message', (data) => deliver(listener, () => [parsedMessage(String(data))]));
        socket.on('close', () => listener.onEnd());
        onSocket(socket);
        listener.onOpen();
        resolve(accepted(response));
      }),
    );
  });
}
