/** Sends HTTP messages to one address over a keep-alive socket, with or without TLS. */
import http from 'node:http';
import type { ConnectionOptions, TLSSocket } from 'node:tls';
import { BadInputError } from '../../core/errors.ts';
import type { HttpDescription } from '../../target/client-description.ts';
import { type Address, NotSent, type Response } from '../protocol.ts';
import { readResponse } from './body.ts';
import type { Message } from './message.ts';
import { speaksTls, tlsOptions, tlsProblem } from './tls.ts';

/** What the transports of one driver share. */
export interface Scheme {
  readonly library: Pick<typeof http, 'Agent' | 'request'>;
  readonly tls?: ConnectionOptions;
  /** A response has arrived, so the port uses this scheme. */
  isConfirmed: boolean;
}

interface RequestOptions extends Omit<Message, 'body'>, Pick<Address, 'host' | 'port'> {
  readonly auth: string | undefined;
  readonly agent: http.Agent;
}

export async function loadScheme({ tls }: HttpDescription): Promise<Scheme> {
  if (!tls) return { library: http, isConfirmed: false };
  return { library: await import('node:https'), tls: await tlsOptions(tls), isConfirmed: false };
}

export class Transport {
  isOpen = true;
  readonly address: Address;
  readonly #scheme: Scheme;
  readonly #agent: http.Agent;

  constructor(address: Address, scheme: Scheme) {
    this.address = address;
    this.#scheme = scheme;
    this.#agent = new scheme.library.Agent({ keepAlive: true, maxSockets: 1, ...scheme.tls });
  }

  /** The origin under which the server sees the message. */
  origin({ headers }: Pick<Message, 'headers'>): string {
    return `${this.#scheme.tls ? 'https' : 'http'}://${headers.host ?? this.#authority}`;
  }

  get #authority(): string {
    const { tls } = this.#scheme;
    const { port } = this.address;
    const name = tls?.servername ?? this.address.host;
    return `${name.includes(':') ? `[${name}]` : name}${port === (tls ? 443 : 80) ? '' : `:${port}`}`;
  }

  /** Throws if the message cannot be sent. */
  requestOptions({ method, path, headers: own, body }: Message): RequestOptions {
    // An operation that timed out while it waited for a login must not send its request afterwards.
    if (!this.isOpen) throw new NotSent('the connection is closed');
    const { host, port, user, password = '' } = this.address;
    const auth = user === undefined ? undefined : `${user}:${password}`;
    const headers: Record<string, string> = { host: this.#authority, 'accept-encoding': 'identity', ...own };
    if (body !== undefined) headers['content-length'] = String(Buffer.byteLength(body));
    const invalid = Object.keys(headers).find((name) => /[^\t -~\x80-\xff]/.test(headers[name]!));
    if (invalid !== undefined) {
      const problem = `the header "${invalid}" has a line break or another invalid character`;
      throw new BadInputError('bad-description', problem);
    }
    return { method, path, headers, auth, host, port, agent: this.#agent };
  }

  send(message: Message, read: typeof readResponse = readResponse): Promise<Response> {
    const { method, body } = message;
    return new Promise((resolve, reject) => {
      const request = this.#scheme.library.request(this.requestOptions(message), (response) => {
        this.#scheme.isConfirmed = true;
        read(response, method).then(resolve, reject);
      });
      request.on('error', (error) => this.#explained(error, request.socket as TLSSocket | null).then(reject));
      request.end(body);
    });
  }

  close(): void {
    this.isOpen = false;
    this.#agent.destroy();
  }

  async #explained(error: NodeJS.ErrnoException, socket: TLSSocket | null): Promise<Error> {
    if (error.syscall === 'connect') return new NotSent(error.message);
    const { tls, isConfirmed } = this.#scheme;
    let problem: string | undefined;
    if (tls) problem = tlsProblem(error, this.address, Boolean(socket?.authorizationError));
    else if (!isConfirmed && this.isOpen && (await speaksTls(this.address)))
      problem = `port ${this.address.port} expects TLS; add "tls: { ca: FILE }" under "http"`;
    return problem === undefined ? error : new BadInputError('bad-description', problem, error);
  }
}
