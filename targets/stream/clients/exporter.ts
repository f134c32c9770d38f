/**
 * A background client that delivers a job's output to a sink in its memory. If the job starts from a
 * savepoint, it requests that first.
 */
import { assert, type ClientProgram, type Env, type NodeId, scopedEnv } from '../../../src/index.ts';
import { type BackgroundClient, BrokerClient, type LogMessage, WithBackground } from '../../log/system.ts';
import { Timers } from '../../shared/timers.ts';
import type { Job } from '../api/job.ts';
import { commands } from '../commands.ts';
import { Delivery, type ExternalSink, type OutputBatch } from '../delivery.ts';
import { coincidences } from '../jobs/coincidences.ts';
import { copyOf } from '../jobs/jobs.ts';
import type { Message } from '../messages.ts';
import type { CheckpointRecord, OutputEvent } from '../runtime/topics.ts';
import { settingsOf } from '../settings.ts';
import type { JobClient } from './job-client.ts';

const PAUSE_MS_MAX = 4000;
const DELIVERY_MS = 400;

/** Adds the exporter that the settings ask for to the clients of the first node. */
export function withExporter(env: Env<Message>, node: NodeId, client: JobClient): ClientProgram<Message> {
  const jobs = { none: null, own: client.job, copy: copyOf(client.job), coincidences };
  const job = jobs[settingsOf(env).exportedJob];
  if (job === null || node !== env.nodes[0]) return client;
  return new WithBackground(client, new Exporter(env, node, job));
}

export class Exporter implements BackgroundClient<Message>, ExternalSink {
  readonly job: Job;
  /** By partition, the events delivered so far and the offset after them. */
  readonly sink = new Map<number, { offset: number; readonly events: OutputEvent[] }>();
  /** The last result of the savepoint command. */
  savepoint: Pick<CheckpointRecord, 'checkpoint' | 'version'> | null = null;
  readonly #link: BrokerClient;
  readonly #commands: ClientProgram<Message>;
  #isDelivering = false;
  readonly #env: Env<Message>;
  readonly #timers: Timers;

  constructor(env: Env<Message>, node: NodeId, job: Job) {
    const wrap = (message: LogMessage): Message => ({ kind: 'log', message });
    this.job = job;
    this.#link = new BrokerClient(scopedEnv(env, { files: '', wrap }), node);
    this.#commands = commands(env, node);
    this.#env = env;
    this.#timers = new Timers(env);
  }

  start(): void {
    const { from } = this.job;
    this.#timers.after(this.#env.random.int(PAUSE_MS_MAX), () =>
      from === undefined
        ? this.#deliver()
        : this.#commands.invoke({ f: 'savepoint', value: [from.job, from.name] }, ({ value }) => {
            this.savepoint = value as CheckpointRecord;
            this.#deliver();
          }),
    );
  }

  #deliver(): void {
    const replicationFactor = Number(this.#env.settings.replicas);
    const options = {
      job: this.job,
      link: this.#link,
      system: this,
      replicationFactor,
      keyGroups: settingsOf(this.#env).keyGroups,
    };
    // They compete for the sink.
    const deliveries = [new Delivery(options), new Delivery(options)];
    this.#isDelivering = true;
    this.#timers.after(DELIVERY_MS, () => {
      for (const delivery of deliveries) delivery.close();
      this.#isDelivering = false;
      this.start();
    });
  }

  position(partition: number, done: (offset: number) => void): void {
    done(this.sink.get(partition)?.offset ?? 0);
  }

  take({ partition, from, to, events }: OutputBatch, done: (isTaken: boolean) => void): void {
    assert(this.#isDelivering, 'a closed delivery delivers nothing');
    const stored = this.sink.get(partition) ?? { offset: 0, events: [] };
    this.sink.set(partition, stored);
    const isNext = from === stored.offset;
    if (isNext) {
      stored.offset = to;
      for (const event of events) stored.events.push(event);
    }
    done(isNext);
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.kind === 'log') this.#link.onMessage(message.message);
    this.#commands.onMessage(from, message);
  }

  close(): void {
    this.#timers.cancelAll();
    this.#link.close();
    this.#commands.close();
  }
}
