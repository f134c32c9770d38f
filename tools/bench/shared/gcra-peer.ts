/**
 * The baseline for `limiter`: Debian's Redis, in memory, with the common token bucket script (GCRA). Requests
 * are pipelined over one connection, and those of one turn are sent together.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { cpuMs } from '../main.ts';
import { connected } from './connected.ts';
import { freePorts } from './free-ports.ts';
import { cpuMsOf } from './process-cpu.ts';
import { REDIS } from './text-peer.ts';

/**
 * Takes a permit if there is one, and returns 1; else 0. The key holds the time at which the bucket is full.
 */
const SCRIPT = `
local time = redis.call('TIME')
local now = time[1] + time[2] / 1000000
local interval = 1 / ARGV[1]
local full = tonumber(redis.call('GET', KEYS[1])) or now
if full < now then full = now end
local after = full + interval
if after - now > ARGV[2] * interval then return 0 end
redis.call('SET', KEYS[1], string.format('%.6f', after), 'PX', math.ceil((after - now) * 1000))
return 1`;

export interface PeerBucket {
  readonly key: string;
  readonly ratePerS: number;
  readonly burst: number;
}

export class GcraPeer {
  readonly #server: ChildProcess;
  readonly #socket: Socket;
  /** The pending requests, in order. */
  #waiting: ((answer: string) => void)[] = [];
  #answered = 0;
  #received = '';
  #toSend: string[] = [];
  #script = '';

  private constructor(server: ChildProcess, socket: Socket) {
    this.#server = server;
    this.#socket = socket;
    socket.setNoDelay(true);
    socket.on('data', (chunk: Buffer) => this.#take(chunk.toString('latin1')));
  }

  static async start(): Promise<GcraPeer> {
    const [port] = await freePorts(1);
    const server = spawn(REDIS.command, REDIS.options(port!), { stdio: 'ignore' });
    const redis = new GcraPeer(server, await connected(port!));
    redis.#script = await new Promise((resolve) => redis.#ask(['SCRIPT', 'LOAD', SCRIPT], resolve));
    return redis;
  }

  /** The CPU time of the server and this process. */
  readonly cpuMs = (): number => cpuMs() + cpuMsOf([this.#server.pid!]);

  take({ key, ratePerS, burst }: PeerBucket, done: (isGranted: boolean) => void): void {
    const words = ['EVALSHA', this.#script, '1', key, String(ratePerS), String(burst)];
    this.#ask(words, (answer) => done(answer === '1'));
  }

  close(): void {
    this.#socket.destroy();
    this.#server.kill('SIGKILL');
  }

  #ask(words: readonly string[], done: (answer: string) => void): void {
    this.#waiting.push(done);
    const parts = words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`);
    if (this.#toSend.push(`*${words.length}\r\n${parts.join('')}`) === 1) queueMicrotask(this.#send);
  }

  readonly #send = (): void => {
    this.#socket.write(this.#toSend.join(''));
    this.#toSend = [];
  };

  /** Replies are integers or single-line bulk strings. */
  #take(chunk: string): void {
    const lines = (this.#received + chunk).split('\r\n');
    this.#received = lines.pop()!;
    for (const line of lines) {
      if (line.startsWith('$')) continue;
      if (line.startsWith('-')) throw new Error(`Redis: ${line}`);
      this.#waiting[this.#answered++]!(line.startsWith(':') ? line.slice(1) : line);
    }
    this.#waiting = this.#waiting.slice(this.#answered);
    this.#answered = 0;
  }
}
