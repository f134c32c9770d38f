/** A connection to beanstalkd, with one request in flight at a time. */
import { once } from 'node:events';
import { createConnection, type Socket } from 'node:net';

export const PORT = 11300;
const CRLF = '\r\n';

export interface Response {
  /** The words of the first line. */
  readonly words: readonly string[];
  /** The body of a reserved job, with its last two bytes, which are CRLF unless the job is corrupt. */
  readonly body: string;
}

export class Connection {
  readonly #socket: Socket;
  readonly #chunks: AsyncIterator<string>;
  #received = '';

  private constructor(socket: Socket) {
    this.#socket = socket;
    this.#chunks = socket.setEncoding('latin1')[Symbol.asyncIterator]();
  }

  static async open(host: string): Promise<Connection> {
    // The next request reports an error of the socket.
    const socket = createConnection({ host, port: PORT }).on('error', () => {});
    await once(socket, 'connect');
    return new Connection(socket);
  }

  async request(...lines: string[]): Promise<Response> {
    this.#socket.write(lines.join(CRLF) + CRLF);
    for (;;) {
      const response = this.#parse();
      if (response !== undefined) return response;
      const { done, value } = await this.#chunks.next();
      if (done) throw new Error('the connection is closed');
      this.#received += value;
    }
  }

  /** A body is read by its declared length, because a corrupt job has no line ending. */
  #parse(): Response | undefined {
    const lineEnd = this.#received.indexOf(CRLF);
    if (lineEnd < 0) return undefined;
    const words = this.#received.slice(0, lineEnd).split(' ');
    const start = lineEnd + CRLF.length;
    const end = words[0] === 'RESERVED' ? start + Number(words[2]) + CRLF.length : start;
    if (this.#received.length < end) return undefined;
    const body = this.#received.slice(start, end);
    this.#received = this.#received.slice(end);
    return { words, body };
  }

  close(): void {
    this.#socket.destroy();
  }
}
