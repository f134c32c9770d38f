/**
 * JSON over HTTP with one keep-alive connection per client, so that a pending request blocks no other client.
 * `fetch` would work, but takes three times the CPU time.
 */
import { Agent, request } from 'node:http';

export class HttpError extends Error {
  readonly status: number;
  readonly body: string;

  constructor(status: number, body: string) {
    super(`HTTP status ${status}: ${body.trim()}`);
    this.status = status;
    this.body = body;
  }
}

export class JsonHttp {
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 1 });
  readonly #host: string;
  readonly #port: number;

  constructor(host: string, port: number) {
    this.#host = host;
    this.#port = port;
  }

  /** Resolves to the parsed response. Throws an `HttpError` if the status is not 2xx. */
  async post<T>(path: string, body: object): Promise<T> {
    return JSON.parse(await this.#send(path, JSON.stringify(body))) as T;
  }

  #send(path: string, text: string): Promise<string> {
    const headers = { 'content-type': 'application/json', 'content-length': Buffer.byteLength(text) };
    const options = { agent: this.#agent, host: this.#host, port: this.#port, method: 'POST', path, headers };
    return new Promise((resolve, reject) => {
      const sent = request(options, (response) => {
        const chunks: Buffer[] = [];
        response.on('data', (chunk: Buffer) => chunks.push(chunk)).on('error', reject);
        response.on('end', () => {
          const body = Buffer.concat(chunks).toString();
          const status = response.statusCode ?? 0;
          if (status < 200 || status > 299) reject(new HttpError(status, body));
          else resolve(body);
        });
      });
      sent.on('error', reject).end(text);
    });
  }

  close(): void {
    this.#agent.destroy();
  }
}
