/**
 * The external system receives each event once and in key order, even if deliveries crash or run
 * concurrently.
 */
import { expect, it } from 'vitest';
import { type ClientProgram, type Env, type NodeId, scopedEnv, type Target } from '../../src/index.ts';
import { scaled } from '../../test/tiers.ts';
import { BrokerClient, type LogMessage } from '../log/system.ts';
import { TestCluster } from '../shared/testing/test-cluster.ts';
import { EffectsClient } from './clients/effects.ts';
import { Delivery, type ExternalSink, type OutputBatch } from './delivery.ts';
import stream from './index.ts';
import { effects } from './jobs/effects.ts';
import type { Message } from './messages.ts';

const EVENTS = scaled(8, 20);
const DELIVERERS = 2;
const LIFE_MS = 400;

/** An external database with random latency. */
class Warehouse implements ExternalSink {
  readonly has: unknown[] = [];
  readonly #offsets = new Map<number, number>();
  readonly #env: Env<Message>;

  constructor(env: Env<Message>, shared: Warehouse | null) {
    this.#env = env;
    if (shared !== null) {
      this.has = shared.has;
      this.#offsets = shared.#offsets;
    }
  }

  position(partition: number, done: (offset: number) => void): void {
    this.#later(() => done(this.#offsets.get(partition) ?? 0));
  }

  take({ events, from, partition, to }: OutputBatch, done: (isTaken: boolean) => void): void {
    this.#later(() => {
      const isAtOffset = (this.#offsets.get(partition) ?? 0) === from;
      if (isAtOffset) {
        this.#offsets.set(partition, to);
        this.has.push(...events.map(({ value }) => value));
      }
      this.#later(() => done(isAtOffset));
    });
  }

  #later(then: () => void): void {
    this.#env.after(1 + this.#env.random.int(30), then);
  }
}

it('each event is delivered once', async () => {
  let warehouse: Warehouse | null = null;
  const deliverer = (env: Env<Message>, node: NodeId): ClientProgram<Message> => {
    const wrap = (message: LogMessage): Message => ({ kind: 'log', message });
    const link = new BrokerClient(scopedEnv(env, { files: '', wrap }), node);
    const system = new Warehouse(env, warehouse);
    warehouse ??= system;
    const options = { link, job: effects, system, replicationFactor: 3, keyGroups: 8 };
    const live = (): void => {
      const delivery = new Delivery(options);
      env.after(env.random.int(LIFE_MS), () => {
        delivery.close();
        live();
      });
    };
    live();
    return {
      onMessage: (_from, message) => message.kind === 'log' && link.onMessage(message.message),
      invoke: (_op, done) => done({ type: 'ok' }),
      close() {},
    };
  };
  let count = 0;
  const target: Target<Message> = {
    ...stream,
    clients: {
      test: (env, node) => (count++ < DELIVERERS ? deliverer(env, node) : new EffectsClient(env, node)),
    },
  };
  const stage = new TestCluster(target, { workload: 'test', settings: { checkpointMs: 50 } });
  for (let i = 0; i < DELIVERERS; i++) stage.client('n1');
  const submit = stage.client('n2');
  for (let id = 0; id < EVENTS; id++) await submit('submit', '', id);
  await stage.advance(2000);
  const has = warehouse!.has as number[];
  expect(has.toSorted((a, b) => a - b)).toEqual(Array.from({ length: EVENTS }, (_, i) => i));
});
