/** HTTP over one keep-alive connection per client. It follows no redirect and repeats no request. */
import { Agent, type IncomingMessage, request } from 'node:http';
import { connect } from 'node:net';
import type { HttpDescription } from '../target/client-description.ts';
import {
  type Address,
  type Connection,
  type Driver,
  NotSent,
  type Request,
  type Response,
  type Step,
} from './protocol.ts';
import { parseBody } from './result.ts';
import { FILTERS, fillData, fillFields, fillText, placeholdersIn, type Variables } from './template.ts';

const BODY_BYTES_MAX = 256 << 20;

export function httpDriver({ headers }: HttpDescription): Driver {
  return { connect: async (address) => new HttpConnection(address, headers), setUp: probe };
}

/** A Compose service without a health check may not be listening yet. */
function probe({ host, port }: Address): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port }, () => {
      socket.destroy();
      resolve();
    });
    socket.on('error', reject);
  });
}

class HttpConnection implements Connection {
  isOpen = true;
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 1 });
  readonly #address: Address;
  readonly #headers: HttpDescription['headers'];

  constructor(address: Address, headers: HttpDescription['headers']) {
    this.#address = address;
    this.#headers = headers;
  }

  request(step: Step, variables: Variables): Request {
    const [, method = '', template = ''] = /^(\S+)\s+(.*)$/s.exec(step.request!.trim()) ?? [];
    const query = new URLSearchParams(fillFields(step.query, variables)).toString().replaceAll('+', '%20');
    const filled = fillText(template, variables, FILTERS.url).replace(
      /[^!-~]+|["#<>{}]/g,
      encodeURIComponent,
    );
    const path = query === '' ? filled : `${filled}${filled.includes('?') ? '&' : '?'}${query}`;
    const { body, type } = bodyOf(step, variables);
    // Until `setUp` has logged in, a header with the token has no value.
    const common = Object.entries(this.#headers ?? {}).filter(([, value]) =>
      placeholdersIn(value).every(({ name }) => variables(name) !== undefined),
    );
    const headers = {
      ...(type !== undefined && { 'content-type': type }),
      ...fillFields({ ...Object.fromEntries(common), ...step.headers }, variables),
      ...(body !== undefined && { 'content-length': String(Buffer.byteLength(body)) }),
    };
    return {
      text: `${method} ${path}${body === undefined ? '' : ` ${body}`}`,
      isReadOnly: method === 'GET' || method === 'HEAD',
      send: () => this.#send({ method, path, headers }, body),
    };
  }

  #send(
    options: { readonly method: string; readonly path: string; readonly headers: Record<string, string> },
    body: string | undefined,
  ): Promise<Response> {
    const { host, port, user, password = '' } = this.#address;
    const auth = user === undefined ? {} : { auth: `${user}:${password}` };
    return new Promise((resolve, reject) => {
      request({ ...options, ...auth, host, port, agent: this.#agent }, (response) =>
        responseOf(response).then(resolve, reject),
      )
        .on('error', (error: NodeJS.ErrnoException) =>
          reject(error.syscall === 'connect' ? new NotSent(error.message) : error),
        )
        .end(body);
    });
  }

  close(): void {
    this.isOpen = false;
    this.#agent.destroy();
  }
}

function bodyOf({ json, form, body }: Step, variables: Variables): { body?: string; type?: string } {
  if (json !== undefined)
    return { body: JSON.stringify(fillData(json, variables)), type: 'application/json' };
  if (form === undefined)
    return body === undefined ? {} : { body: fillText(body, variables), type: 'text/plain' };
  const fields = new URLSearchParams(fillFields(form, variables));
  return { body: fields.toString(), type: 'application/x-www-form-urlencoded' };
}

function responseOf(message: IncomingMessage): Promise<Response> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let bytes = 0;
    message.on('error', reject).on('data', (chunk: Buffer) => {
      chunks.push(chunk);
      bytes += chunk.length;
      if (bytes > BODY_BYTES_MAX) message.destroy(new Error(`the response exceeds ${BODY_BYTES_MAX} bytes`));
    });
    message.on('end', () => {
      const { statusCode: status = 0, headers } = message;
      const text = Buffer.concat(chunks).toString();
      resolve({ isSuccess: status >= 200 && status < 300, status, headers, body: parseBody(text), text });
    });
  });
}
