/**
 * `http.Server` on simulated sockets. Node's own code parses requests and writes responses. This file
 * replaces what it takes from the real clock: the `Date` header, and the header and request timeouts.
 */
import http, { type IncomingMessage, type ServerResponse } from 'node:http';
import { codedError } from './errors.ts';
import type { HttpParser, ParsedSocket, ParserTracker } from './http-parsers.ts';
import { IdleTimer } from './idle-timer.ts';
import { type LegacyClass, legacyClass } from './legacy-class.ts';
import type { NetModule } from './net.ts';
import type { ProgramNetwork } from './program-network.ts';
import type { Server } from './server.ts';

type HttpServer = Server &
  Pick<http.Server, 'headersTimeout' | 'requestTimeout' | 'timeout' | 'closeIdleConnections'> & {
    connectionsCheckingInterval: number;
    [CONNECTIONS]: Map<ServerSocket, Progress>;
  };
type ServerSocket = ParsedSocket & { _httpMessage?: ServerResponse | null };
type Headers = Record<string, unknown> | unknown[] | null | undefined;
type Response = ServerResponse & { _storeHeader(firstLine: string, headers: Headers): void };

/** How far the latest request of a connection has been received. */
interface Progress {
  startedMs: number;
  /** Null until its headers are complete. */
  request: IncomingMessage | null;
}

const CONNECTIONS = Symbol('connections');
const RECORDED_CHARACTERS_MAX = 120;
const { _connectionListener: parseConnection } = http as unknown as {
  _connectionListener(this: HttpServer, socket: ServerSocket): void;
};
/** Where a response keeps the headers of `setHeader`, as `name: [Name, value]`. */
const OUT_HEADERS = Object.getOwnPropertySymbols(new http.OutgoingMessage()).find(
  ({ description }) => description === 'kOutHeaders',
)!;

export function serverResponseClass(network: ProgramNetwork): LegacyClass<Response, unknown[]> {
  const { host } = network;
  const base = http.ServerResponse as unknown as { prototype: Response };
  const Class = legacyClass('ServerResponse', base, (response, ...args: unknown[]) => {
    Reflect.apply(http.ServerResponse, response, args);
  });
  const cached = { second: Number.NaN, text: '' };
  const date = (): string => {
    const second = Math.floor(host.wallMs() / 1000);
    if (second !== cached.second)
      Object.assign(cached, { second, text: new Date(second * 1000).toUTCString() });
    return cached.text;
  };
  Class.prototype._storeHeader = function (this: Response, firstLine, headers) {
    const { sendDate } = this;
    const own = Reflect.get(this, OUT_HEADERS) as Record<string, unknown> | null;
    const addsOwn = sendDate && own !== null && headers === own && !('date' in own);
    if (addsOwn) own.date = ['Date', date()];
    this.sendDate = false;
    try {
      const isComplete = !sendDate || (own !== null && headers === own);
      base.prototype._storeHeader.call(this, firstLine, isComplete ? headers : withDate(headers, date()));
    } finally {
      this.sendDate = sendDate;
      if (addsOwn) delete own.date;
    }
    host.record('network', `HTTP ${this.statusCode} for ${requestLine(this.req)}`);
  };
  return Class;
}

/** `writeHead` takes an object, a list of pairs, or a flat list of names and values. */
function withDate(headers: Headers, date: string): Headers {
  const isDate = (name: unknown) => String(name).toLowerCase() === 'date';
  if (!Array.isArray(headers))
    return Object.keys(headers ?? {}).some(isDate) ? headers : { ...headers, Date: date };
  if (Array.isArray(headers[0]))
    return headers.some((pair) => isDate((pair as unknown[])[0])) ? headers : [...headers, ['Date', date]];
  return headers.some((name, i) => i % 2 === 0 && isDate(name)) ? headers : [...headers, 'Date', date];
}

function requestLine(request: IncomingMessage & { originalUrl?: string }): string {
  // Routers rewrite `url`.
  return `${request.method} ${request.originalUrl ?? request.url}`.slice(0, RECORDED_CHARACTERS_MAX);
}

export function httpServerClass(
  network: ProgramNetwork,
  parsers: ParserTracker,
  ServerResponse: unknown,
): LegacyClass<HttpServer, unknown[]> {
  const NetServer = network.host.builtin<NetModule>('net').Server;
  const base = NetServer as unknown as { prototype: HttpServer };
  const Class = legacyClass('Server', base, (server, ...args: unknown[]) => {
    const [options, onRequest] = typeof args[0] === 'function' ? [{}, args[0]] : [args[0] ?? {}, args[1]];
    copyConfiguration(new http.Server({ ServerResponse, ...options } as http.ServerOptions), server);
    NetServer.call(server, { ...options, allowHalfOpen: true });
    server[CONNECTIONS] = new Map();
    if (onRequest) server.on('request', onRequest as () => void);
    server.on('connection', (socket: ServerSocket) => {
      parseConnection.call(server, socket);
      parsers.track(socket);
      watch(network, server, socket);
    });
    const timer = new IdleTimer(network.host, () => {
      timer.touch();
      expireRequests(server, network.monotonicMs());
    });
    server.on('listening', () => timer.set(server.connectionsCheckingInterval));
    server.on('close', () => timer.stop());
  });
  Object.assign(Class.prototype, {
    setTimeout: http.Server.prototype.setTimeout,
    close(this: HttpServer, callback?: () => void): HttpServer {
      this.closeIdleConnections();
      return base.prototype.close.call(this, callback) as HttpServer;
    },
    closeAllConnections(this: HttpServer): void {
      for (const socket of this[CONNECTIONS].keys()) if (socket.parser) socket.destroy();
    },
    closeIdleConnections(this: HttpServer): void {
      for (const [socket, { request }] of this[CONNECTIONS])
        if (socket.parser && request?.complete && (socket._httpMessage?.finished ?? true)) socket.destroy();
    },
  });
  return Class;
}

/**
 * Node validates the options and stores them, partly under private symbols, on an unused server.
 */
function copyConfiguration(template: http.Server, server: HttpServer): void {
  for (const key of Reflect.ownKeys(template))
    if (typeof key === 'symbol' || !key.startsWith('_')) Reflect.set(server, key, Reflect.get(template, key));
}

function watch(network: ProgramNetwork, server: HttpServer, socket: ServerSocket): void {
  const parser = socket.parser as HttpParser;
  const progress: Progress = { startedMs: network.monotonicMs(), request: null };
  server[CONNECTIONS].set(socket, progress);
  socket.once('close', () => server[CONNECTIONS].delete(socket));
  parser[(parser.constructor as unknown as { kOnMessageBegin: number }).kOnMessageBegin] = () => {
    progress.startedMs = network.monotonicMs();
    progress.request = null;
  };
  const { onIncoming } = parser;
  parser.onIncoming = (request, keepAlive) => {
    progress.request = request;
    network.host.record('network', requestLine(request));
    return onIncoming(request, keepAlive);
  };
}

function expireRequests(server: HttpServer, nowMs: number): void {
  for (const [socket, { startedMs, request }] of server[CONNECTIONS]) {
    if (!socket.parser || socket.destroyed || request?.complete) continue;
    const exceeds = (limitMs: number) => limitMs > 0 && nowMs - startedMs > limitMs;
    if (!exceeds(server.requestTimeout) && !(request === null && exceeds(server.headersTimeout))) continue;
    server[CONNECTIONS].delete(socket);
    // Node's listener emits `clientError`, or responds with 408 and closes the connection.
    socket.emit('error', codedError('ERR_HTTP_REQUEST_TIMEOUT', 'Request timeout'));
  }
}
