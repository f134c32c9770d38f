/**
 * The baseline for `log`: Debian's NATS server with a file-backed JetStream stream. The client pipelines
 * messages over one connection, and each is acknowledged.
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { cpuMs } from '../main.ts';
import { connected } from './connected.ts';
import { freePorts } from './free-ports.ts';
import { cpuMsOf } from './process-cpu.ts';

const STREAM = 'bench';
const CRLF = '\r\n';

/** The installed version of the server, or null. */
export function natsVersion(): string | null {
  const { stdout } = spawnSync('nats-server', ['--version'], { encoding: 'utf8' });
  return / v(\S+)/.exec(stdout ?? '')?.[1] ?? null;
}

export class NatsStream {
  readonly #directory: string;
  readonly #server: ChildProcess;
  readonly #socket: Socket;
  /** The unacknowledged messages, in order. */
  readonly #waiting = new Map<number, () => void>();
  #received = '';
  #last = 0;

  private constructor(directory: string, server: ChildProcess, socket: Socket) {
    this.#directory = directory;
    this.#server = server;
    this.#socket = socket;
    socket.setNoDelay(true);
    socket.on('data', (chunk: Buffer) => this.#take(chunk.toString('latin1')));
    socket.write(`CONNECT {"verbose":false,"pedantic":false}${CRLF}SUB ack.* 1${CRLF}`);
  }

  static async start(): Promise<NatsStream> {
    const [port] = await freePorts(1);
    const directory = mkdtempSync(path.join(tmpdir(), 'faultline-nats-'));
    const options = ['-a', '127.0.0.1', '-p', String(port), '-js', '-sd', directory];
    const server = spawn('nats-server', options, { stdio: 'ignore' });
    const stream = new NatsStream(directory, server, await connected(port!));
    const config = { name: STREAM, subjects: [STREAM], storage: 'file', retention: 'limits' };
    await new Promise<void>((resolve) => {
      stream.#publish(`$JS.API.STREAM.CREATE.${STREAM}`, Buffer.from(JSON.stringify(config)), resolve);
    });
    return stream;
  }

  /** `done` when the stream has the message. */
  publish(payload: Uint8Array, done: () => void): void {
    this.#publish(STREAM, payload, done);
  }

  #publish(subject: string, payload: Uint8Array, done: () => void): void {
    const number = ++this.#last;
    this.#waiting.set(number, done);
    if (this.#socket.writableCorked === 0) {
      this.#socket.cork();
      setImmediate(() => this.#socket.uncork());
    }
    this.#socket.write(`PUB ${subject} ack.${number} ${payload.length}${CRLF}`);
    this.#socket.write(payload);
    this.#socket.write(CRLF);
  }

  #take(text: string): void {
    this.#received += text;
    const end = this.#received.lastIndexOf(CRLF);
    const whole = this.#received.slice(0, end);
    this.#received = this.#received.slice(end);
    if (whole.includes('PING')) this.#socket.write(`PONG${CRLF}`);
    for (const [, number] of whole.matchAll(/MSG ack\.(\d+) /g)) {
      const done = this.#waiting.get(Number(number));
      this.#waiting.delete(Number(number));
      done?.();
    }
  }

  /** The CPU time of the server and this process. */
  readonly cpuMs = (): number => cpuMs() + cpuMsOf([this.#server.pid!]);

  async close(): Promise<void> {
    this.#socket.destroy();
    const gone = new Promise((resolve) => this.#server.once('exit', resolve));
    this.#server.kill();
    await gone;
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
