/**
 * Shows against a real server that an operation which a described client reports as `fail` has no effect.
 * Each fault is injected at every chunk that an operation sends, including those that open its connection.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { resolveClients } from '../../src/clients/described-client.ts';
import type { Completion, Invocation } from '../../src/core/history/op.ts';
import type { ClientDescription } from '../../src/target/client-description.ts';
import { type ClientSession, describedClientOf } from '../../src/target/described-client.ts';
import type { ServerCommand, ServerNode } from '../../src/target/server-target.ts';
import { isInstalled } from '../installed.ts';
import { type Fault, FaultProxy } from './fault-proxy.ts';
import { freePort, RealServer } from './real-server.ts';

export interface Subject {
  readonly name: string;
  readonly program: string;
  command(node: ServerNode, port: number): ServerCommand | Promise<ServerCommand>;
  readonly workload: 'set' | 'queue';
  /** Each must use sets or queues of its own. */
  readonly descriptions: readonly ClientDescription[];
}

const NODE = { id: 'n1', host: '127.0.0.1', nodes: [], settings: {}, installFolder: '' };
const FAULTS: readonly Fault[] = ['lost-request', 'lost-reply', 'late-request'];
const RETRY_MS = 100;
const TIMEOUT_MS = 300_000;

type Outcome = Completion & { readonly op: Invocation };

/** Clients of one description that reach the server through the proxy. */
class Trials {
  readonly outcomes: Outcome[] = [];
  readonly #session: ClientSession;
  readonly #proxy: FaultProxy;

  constructor(workload: string, description: ClientDescription, proxy: FaultProxy) {
    const [protocol] = Object.keys(description) as 'http'[];
    const reached = { ...description, [protocol!]: { ...description[protocol!], port: proxy.port } };
    const clients = resolveClients({ [workload]: reached }, () => []);
    this.#session = describedClientOf({ clients }, workload)!.open({ opTimeoutMs: TIMEOUT_MS });
    this.#proxy = proxy;
  }

  async setUp(): Promise<void> {
    const attempt = () => this.#session.setUp([NODE]).catch((error: Error) => error.message);
    await expect.poll(attempt, { interval: RETRY_MS, timeout: TIMEOUT_MS / 2 }).toBeUndefined();
  }

  /** Each operation has a new connection. */
  async invoke(op: Invocation, signal?: AbortSignal): Promise<Outcome> {
    const client = this.#session.client(NODE);
    this.outcomes.push({ op, ...(await client.invoke(op, signal)) });
    // A process keeps its client after a failure, and that client must notice a broken connection.
    if (
      op.f === 'add' &&
      this.outcomes.at(-1)!.type === 'fail' &&
      this.#proxy.hasFired &&
      signal !== undefined
    )
      expect(await client.invoke({ f: 'read', key: 0 })).toMatchObject({ type: 'ok' });
    client.close!();
    return this.outcomes.at(-1)!;
  }

  /** Repeats the operation until the server has handled it. */
  async served(next: () => Invocation): Promise<Outcome> {
    for (; ; await sleep(RETRY_MS)) {
      const outcome = await this.invoke(next());
      if (outcome.type === 'ok' || outcome.error === 'empty') return outcome;
    }
  }

  /** Whether the operation has sent enough for the fault to be injected. A late request times out. */
  async withFault(op: Invocation, fault: Fault, at: number, onFault?: () => void): Promise<boolean> {
    const timeout = new AbortController();
    this.#proxy.arm(fault, at, onFault ?? (() => fault === 'late-request' && timeout.abort()));
    await this.invoke(op, timeout.signal);
    await this.#proxy.release();
    return this.#proxy.hasFired;
  }

  /** Resolves to the last chunk that gets a reply. */
  async withAllFaults(next: () => Invocation | Promise<Invocation>): Promise<number> {
    let last = 0;
    for (const fault of FAULTS)
      for (let at = 0; await this.withFault(await next(), fault, at); at++)
        if (fault === 'lost-reply') last = at;
    return last;
  }

  valuesOf(f: string, type: string): unknown[] {
    return this.outcomes
      .filter((each) => each.op.f === f && each.type === type)
      .map((each) => each.value ?? each.op.value);
  }

  async drain(): Promise<unknown[]> {
    while ((await this.served(() => ({ f: 'dequeue' }))).type === 'ok');
    return this.valuesOf('dequeue', 'ok');
  }

  close(): void {
    this.#session.close();
  }
}

async function checkWrites(trials: Trials, workload: string, server: RealServer): Promise<void> {
  let count = 0;
  const f = workload === 'set' ? 'add' : 'enqueue';
  const write = (): Invocation => ({ f, key: 0, value: ++count });
  const contents = async () =>
    workload === 'set'
      ? ((await trials.served(() => ({ f: 'read', key: 0 }))).value as unknown[])
      : trials.drain();
  const last = await trials.withAllFaults(write);
  const before = await contents();
  expect(before).toEqual(expect.arrayContaining(trials.valuesOf(f, 'ok')));
  // Otherwise no fault has hit the moment at which a wrong `fail` would show.
  expect(trials.valuesOf(f, 'info').filter((value) => before.includes(value))).not.toEqual([]);
  // Two writes of a client may arrive as one chunk.
  for (let at = last; !(await trials.withFault(write(), 'kill', at, () => server.kill())); at--)
    expect(at).toBeGreaterThan(0);
  expect(trials.outcomes.at(-1)!.type).toBe('info');
  await trials.invoke(write());
  await server.start();
  await trials.served(write);
  const all = [...before, ...(await contents())];
  expect(trials.valuesOf(f, 'fail').filter((value) => all.includes(value))).toEqual([]);
}

/** A dequeue that fails must leave its value in the queue. */
async function checkDequeues(trials: Trials): Promise<void> {
  let count = 1000;
  trials.outcomes.length = 0;
  await trials.withAllFaults(async () => {
    // A new subscriber has to receive the value, if the protocol has one.
    trials.close();
    await trials.served(() => ({ f: 'enqueue', value: ++count }));
    return { f: 'dequeue' };
  });
  const unknownCount = trials.valuesOf('dequeue', 'info').length;
  const taken = await trials.drain();
  const missing = trials.valuesOf('enqueue', 'ok').filter((value) => !taken.includes(value));
  expect(trials.valuesOf('dequeue', 'fail')).not.toEqual([]);
  expect(missing.length).toBeLessThanOrEqual(unknownCount);
}

export function testDefiniteFailures({ name, program, command, workload, descriptions }: Subject): void {
  const title = `${name}: no operation fails and then takes effect, under resets, timeouts and a kill`;
  if (!isInstalled(program)) {
    it.skip(`NOT TESTED, it needs ${program}: ${title}`, () => {});
    return;
  }
  it(title, { timeout: TIMEOUT_MS }, async ({ onTestFinished }) => {
    const port = await freePort();
    const server = new RealServer(await command(NODE, port));
    const proxy = new FaultProxy(port);
    onTestFinished(async () => {
      proxy.close();
      await server.kill();
    });
    await Promise.all([server.start(), proxy.listen()]);
    for (const description of descriptions) {
      const trials = new Trials(workload, description, proxy);
      await trials.setUp();
      await checkWrites(trials, workload, server);
      if (workload === 'queue') await checkDequeues(trials);
      trials.close();
    }
  });
}
