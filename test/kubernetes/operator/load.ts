/** Concurrent clients of the database `db`, which run in a pod, and the history that they record. */
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ResultPromise } from 'execa';
import { expect } from 'vitest';
import type { TimedOperation } from '../../../src/api/checkers.ts';
import type { Completion, Invocation } from '../../../src/index.ts';

const PREFIX = 'registers/';
const REGISTERS = ['a', 'b', 'c'].map((name) => PREFIX + name);
const CLIENTS = 4;
const PAUSE_MS = 200;

/** A read of all registers at one instant of the interval, as an operation of the model `kv`. */
export function snapshot(registers: object, start: number, end: number): TimedOperation {
  return { f: 'range', value: [null, null], output: registers, start, end };
}

export class Load {
  /**
   * The operations on the registers. Their times are this process's, so each interval covers the real one.
   */
  readonly history: TimedOperation[] = [];
  readonly #program: ResultPromise;
  readonly #pending = new Map<string, (completion: Completion) => void>();
  #writes = 0;

  /** `program` is a running clients.mjs. */
  constructor(program: ResultPromise) {
    this.#program = program;
    createInterface({ input: program.stdout! }).on('line', (line) => {
      const { client, completion } = JSON.parse(line);
      this.#pending.get(client)!(completion);
    });
    void program.then(({ stderr }) => {
      for (const done of this.#pending.values())
        done({ type: 'fail', error: `the clients ended: ${stderr}` });
    });
  }

  /** A client retries until it has a response, so every operation must succeed. Resolves to its result. */
  async call(client: string, op: Invocation): Promise<unknown> {
    const completed = new Promise<Completion>((done) => this.#pending.set(client, done));
    this.#program.stdin!.write(`${JSON.stringify({ client, op })}\n`);
    const { value, ...outcome } = await completed;
    expect(outcome).toEqual({ type: 'ok' });
    return value;
  }

  /** The values of the keys with this prefix. */
  async list(prefix: string): Promise<object> {
    const { items, more } = (await this.call('lister', { f: 'list', key: prefix })) as Record<string, object>;
    expect(more).toBe(false);
    return items!;
  }

  /** Reads all registers, and does not record it. */
  registers(): Promise<object> {
    return this.list(PREFIX);
  }

  /** Reads and writes the registers for as long as the action takes, and repeats `other` meanwhile. */
  async during(action: () => Promise<unknown>, other?: () => Promise<unknown>): Promise<void> {
    let isOver = false;
    const repeat = async (step: (round: number) => Promise<unknown>) => {
      for (let round = 0; !isOver; round++) {
        await step(round);
        await sleep(PAUSE_MS);
      }
    };
    const stop = () => {
      isOver = true;
    };
    const clients = Array.from({ length: CLIENTS }, (_, i) => repeat((round) => this.#access(i, round)));
    await Promise.all([...clients, other && repeat(other), action().finally(stop)]);
    const start = performance.now();
    this.history.push(snapshot(await this.registers(), start, performance.now()));
  }

  /** Resolves when the clients of `during` have completed this many more writes. */
  async untilWritten(count: number): Promise<void> {
    const written = () => this.history.filter(({ f }) => f === 'put').length;
    const wanted = written() + count;
    await expect.poll(written).toBeGreaterThanOrEqual(wanted);
  }

  async close(): Promise<void> {
    this.#program.stdin!.end();
    await this.#program;
  }

  /** Each client alternates between writing a new value and reading, and takes the registers in turn. */
  async #access(client: number, round: number): Promise<void> {
    const key = REGISTERS[round % REGISTERS.length]!;
    const value = (client + round) % 2 === 0 ? String(++this.#writes) : undefined;
    const start = performance.now();
    const output = await this.call(`client-${client}`, { f: value ? 'put' : 'get', key, value });
    const op = value ? { f: 'put', value: [key, value] } : { f: 'get', value: key, output };
    this.history.push({ ...op, start, end: performance.now() });
  }
}
