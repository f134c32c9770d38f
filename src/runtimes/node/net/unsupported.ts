/**
 * `tls`, `https` and `http2`. Libraries import them whether or not they use them, so they load, and their
 * classes can be extended. Opening a connection or a server ends the run with an error that names the API.
 * The exception is the HTTP/2 session of a gRPC client.
 */
import { EventEmitter } from 'node:events';
import type http from 'node:http';
import { createRequire } from 'node:module';
import type { Socket } from 'node:net';
import { PassThrough } from 'node:stream';
import { rejectingEach } from '../builtins/unsupported.ts';
import type { NodeHost } from '../host.ts';
import type { ProgramHost } from '../program-host.ts';
import { ClientSession } from './http2/session.ts';
import { legacyClass } from './legacy-class.ts';
import { ProgramNetwork } from './program-network.ts';

/** Exports of a real module that do no I/O. It is loaded late, because most runs do not need it. */
function harmless(module: string, names: readonly string[]): Record<string, unknown> {
  const real: Record<string, unknown> = createRequire(import.meta.url)(`node:${module}`);
  return Object.fromEntries(names.map((name) => [name, real[name]]));
}

export function createTls(host: NodeHost): object {
  const defaults = ['CIPHERS', 'ECDH_CURVE', 'MIN_VERSION', 'MAX_VERSION'].map((name) => `DEFAULT_${name}`);
  return {
    ...harmless('tls', [...defaults, 'checkServerIdentity', 'createSecureContext', 'getCiphers']),
    ...rejectingEach(host, 'tls.', ['connect', 'createServer', 'Server']),
    TLSSocket: tlsSocket(host),
    rootCertificates: [],
  };
}

/**
 * `got` wraps a plain stream in a TLS socket while it loads, only to find one of Node's private classes. Such
 * a socket is rejected when it is used.
 */
function tlsSocket(host: NodeHost): unknown {
  const reject = () => host.unsupported('tls.TLSSocket');
  return legacyClass('TLSSocket', EventEmitter, (socket, wrapped?: unknown) => {
    if (!(wrapped instanceof PassThrough)) reject();
    const _handle = { _parentWrap: { constructor: reject } };
    Object.assign(socket, { _handle, on: reject, once: reject, write: reject, end: reject, pipe: reject });
  });
}

export function createHttps(host: NodeHost): object {
  const HttpAgent = host.builtin<typeof http>('http').Agent;
  // HTTP clients create an agent for each protocol up front.
  const Agent = legacyClass('Agent', HttpAgent, (agent, options?: http.AgentOptions) => {
    Reflect.apply(HttpAgent, agent, [options]);
    Object.assign(agent, { defaultPort: 443, protocol: 'https:' });
  });
  Object.assign(Agent.prototype, { createConnection: () => host.unsupported('https.Agent') });
  return {
    ...rejectingEach(host, 'https.', ['createServer', 'Server', 'request', 'get']),
    Agent,
    globalAgent: new Agent(),
  };
}

export function createHttp2(host: ProgramHost): object {
  const connect = (authority: string, options?: { createConnection?(url: URL): Socket }): ClientSession => {
    const url = new URL(authority);
    // A server moves to the native runtime, which has all of HTTP/2. A client has no other runtime.
    if (!host.spec.isEmbedded || url.protocol !== 'http:' || options?.createConnection === undefined)
      return host.unsupported('http2.connect');
    const defer = (fn: () => void): void => ProgramNetwork.of(host).defer(fn);
    const unsupported = (api: string): never => host.unsupported(api);
    return new ClientSession({ defer, unsupported }, url.host, options.createConnection(url));
  };
  const settings = ['getDefaultSettings', 'getPackedSettings', 'getUnpackedSettings'];
  return {
    ...harmless('http2', [
      ...settings,
      'constants',
      'sensitiveHeaders',
      'Http2ServerRequest',
      'Http2ServerResponse',
    ]),
    ...rejectingEach(host, 'http2.', ['createServer', 'createSecureServer', 'performServerHandshake']),
    connect,
  };
}
