/**
 * The baselines for `cache`: Debian's Redis and memcached, with a minimal client on one connection. The
 * requests of a turn are sent together. Replies are counted by length, since all values have the same size.
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import type { Socket } from 'node:net';
import { cpuMs } from '../main.ts';
import type { Issue } from './closed-loop.ts';
import { connected } from './connected.ts';
import { freePorts } from './free-ports.ts';
import { cpuMsOf } from './process-cpu.ts';

const HOST = '127.0.0.1';

/** How to start a server, and its protocol. */
export interface TextServer {
  readonly name: string;
  readonly command: string;
  readonly options: (port: number) => readonly string[];
  readonly set: (key: string, value: string) => string;
  readonly get: (key: string) => string;
  /** The reply on success. */
  readonly stored: string;
  readonly found: (key: string, value: string) => string;
}

export const REDIS: TextServer = {
  name: 'redis',
  command: 'redis-server',
  options: (port) => ['--port', String(port), '--bind', HOST, '--save', '', '--appendonly', 'no'],
  set: (key, value) => `SET ${key} ${value}\r\n`,
  get: (key) => `GET ${key}\r\n`,
  stored: '+OK\r\n',
  found: (_, value) => `$${value.length}\r\n${value}\r\n`,
};

export const MEMCACHED: TextServer = {
  name: 'memcached',
  command: 'memcached',
  options: (port) => ['-p', String(port), '-l', HOST, '-U', '0', '-u', 'nobody', '-m', '256'],
  set: (key, value) => `set ${key} 0 0 ${value.length}\r\n${value}\r\n`,
  get: (key) => `get ${key}\r\n`,
  stored: 'STORED\r\n',
  found: (key, value) => `VALUE ${key} 0 ${value.length}\r\n${value}\r\nEND\r\n`,
};

export function isInstalled({ command }: Pick<TextServer, 'command'>): boolean {
  return spawnSync(command, ['--version']).error === undefined;
}

export class TextPeer {
  readonly #server: TextServer;
  readonly #process: ChildProcess;
  readonly #socket: Socket;
  readonly #gets: readonly string[];
  readonly #order: Uint32Array;
  /** The pending requests in order; those before `#first` have completed. */
  #waiting: (() => void)[] = [];
  #first = 0;
  #answerBytes = 0;
  #received = 0;
  #requests = '';

  private constructor(server: TextServer, process: ChildProcess, socket: Socket, load: TextLoad) {
    this.#server = server;
    this.#process = process;
    this.#socket = socket;
    this.#gets = load.keys.map(server.get);
    this.#order = load.order;
    socket.setNoDelay(true);
    socket.on('data', (chunk: Buffer) => this.#take(chunk.length));
  }

  /** Resolves once all keys are loaded. */
  static async start(server: TextServer, load: TextLoad): Promise<TextPeer> {
    const [port] = await freePorts(1);
    const process = spawn(server.command, server.options(port!), { stdio: 'ignore' });
    const peer = new TextPeer(server, process, await connected(port!), load);
    peer.#answerBytes = server.stored.length;
    await Promise.all(
      load.keys.map((key) => new Promise<void>((done) => peer.#ask(server.set(key, load.value), done))),
    );
    peer.#answerBytes = server.found(load.keys[0]!, load.value).length;
    return peer;
  }

  get name(): string {
    return this.#server.name;
  }

  readonly get: Issue = (number, done) =>
    this.#ask(this.#gets[this.#order[number % this.#order.length]!]!, done);

  #ask(request: string, done: () => void): void {
    if (this.#requests === '') queueMicrotask(this.#send);
    this.#requests += request;
    this.#waiting.push(done);
  }

  readonly #send = (): void => {
    this.#socket.write(this.#requests, 'latin1');
    this.#requests = '';
  };

  #take(bytes: number): void {
    this.#received += bytes;
    while (this.#received >= this.#answerBytes) {
      this.#received -= this.#answerBytes;
      this.#waiting[this.#first++]!();
    }
    if (this.#first < this.#waiting.length / 2) return;
    this.#waiting = this.#waiting.slice(this.#first);
    this.#first = 0;
  }

  readonly cpuMs = (): number => cpuMs() + cpuMsOf([this.#process.pid!]);

  async close(): Promise<void> {
    this.#socket.destroy();
    const gone = new Promise((resolve) => this.#process.once('exit', resolve));
    this.#process.kill();
    await gone;
  }
}

export interface TextLoad {
  /** All of the same length. */
  readonly keys: readonly string[];
  readonly value: string;
  readonly order: Uint32Array;
}
