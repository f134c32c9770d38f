/**
 * The base class of the workload clients. An input is acknowledged once a checkpoint has consumed it, and
 * output is read as of a checkpoint.
 */

import type { Completion, Invocation } from '../../../src/index.ts';
import { type ClientProgram, type Env, type NodeId, scopedEnv } from '../../../src/index.ts';
import { BrokerClient, Consumer, type LogMessage, type Position, Producer } from '../../log/system.ts';
import type { Job } from '../api/job.ts';
import { openTopics } from '../job-topics.ts';
import type { Message } from '../messages.ts';
import { together } from '../runtime/together.ts';
import {
  type CheckpointRecord,
  type JobPartitions,
  jsonOf,
  type OutputEvent,
  readOutput,
  recordOf,
} from '../runtime/topics.ts';
import { settingsOf } from '../settings.ts';

export type Done = (completion: Completion) => void;

export abstract class JobClient implements ClientProgram<Message> {
  protected readonly env: Env<Message>;
  readonly job: Job;
  readonly #link: BrokerClient;
  readonly #producer: Producer;
  /**
   * One consumer long-polls. The other must not: it reads until the log is empty, and checkpoints never
   * pause.
   */
  readonly #longPoller: Consumer;
  readonly #consumer: Consumer;
  /** The position in the checkpoint topic, and the last checkpoint read. */
  #next = 0;
  #last: CheckpointRecord = { checkpoint: 0, sources: [], version: 1 };
  /** The offsets in the output topic, by partition. */
  readonly #ends = new Map<number, number>();

  constructor(env: Env<Message>, node: NodeId, job: Job) {
    this.env = env;
    this.job = job;
    const wrap = (message: LogMessage): Message => ({ kind: 'log', message });
    this.#link = new BrokerClient(scopedEnv(env, { files: '', wrap }), node);
    const topics = {
      partitions: 1,
      replicationFactor: Number(env.settings.replicas),
      cleanup: 'delete',
    } as const;
    this.#producer = new Producer(this.#link, { name: '', topics });
    this.#longPoller = new Consumer(this.#link, { waitMs: settingsOf(env).pollMs });
    this.#consumer = new Consumer(this.#link, {
      waitMs: 0,
      skipsScanned: true,
    });
  }

  onMessage(_from: NodeId, message: Message): void {
    if (message.kind === 'log') this.#link.onMessage(message.message);
  }

  close(): void {
    this.#link.close();
  }

  abstract invoke(op: Invocation, done: Done): void;

  #open(done: (partitions: JobPartitions) => void): void {
    const replicationFactor = Number(this.env.settings.replicas);
    const { keyGroups } = settingsOf(this.env);
    openTopics(this.#link, this.job, { replicationFactor, keyGroups }, done);
  }

  /**
   * Sends a value to the source with this index. Calls back when its effects are visible, or with false if
   * the outcome is unknown.
   */
  protected put(value: unknown, source: number, done: (isVisible: boolean) => void): void {
    this.#open((partitions) => {
      const inputs = partitions.sources.get(this.job.sources[source]!.topic)!;
      this.#send(inputs[this.env.random.int(inputs.length)]!, value, (sent) => {
        if (sent === null) done(false);
        else this.#awaitCheckpoint(partitions, sent, () => done(true));
      });
    });
  }

  /**
   * Sends the value to every partition of the first source, at least once, to advance all their watermarks.
   */
  protected putEverywhere(value: unknown, done: () => void): void {
    this.#open((partitions) => {
      const next = (inputs: readonly number[], then: () => void): void => {
        if (inputs.length === 0) then();
        else
          this.#send(inputs[0]!, value, (sent) => {
            if (sent === null) this.#producer.start(() => next(inputs, then));
            else next(inputs.slice(1), () => this.#awaitCheckpoint(partitions, sent, then));
          });
      };
      next(partitions.sources.get(this.job.sources[0]!.topic)!, done);
    });
  }

  /** The highest watermark of any partition in the last checkpoint read. */
  protected get latestWatermarkMs(): number {
    return Math.max(...this.#last.sources.map(({ watermarkMs }) => watermarkMs));
  }

  /** Calls back with the record's position, or with null if the outcome is unknown. */
  #send(partition: number, value: unknown, done: (sent: Position | null) => void): void {
    const send = () =>
      this.#producer.send(partition, recordOf('', value), (offset) =>
        done(typeof offset === 'number' ? { partition, offset } : null),
      );
    if (this.#producer.hasStarted) send();
    else this.#producer.start(send);
  }

  #awaitCheckpoint(partitions: JobPartitions, message: Position, done: () => void): void {
    const { partition, offset } = message;
    const read = this.#last.sources.find((source) => source.partition === partition)?.offset ?? 0;
    if (read > offset) done();
    else
      this.#readCheckpoints(this.#longPoller, partitions, () =>
        this.#awaitCheckpoint(partitions, message, done),
      );
  }

  #readCheckpoints(by: Consumer, { checkpoints }: JobPartitions, done: (isAll: boolean) => void): void {
    by.poll([{ partition: checkpoints, offset: this.#next }], ([polled]) => {
      if (polled !== undefined) {
        this.#next = polled.next;
        const last = polled.records.at(-1);
        if (last !== undefined) this.#last = jsonOf(last) as CheckpointRecord;
      }
      done(polled === undefined);
    });
  }

  /**
   * The output since the last call, in order per key. The output of checkpoints after `upTo` may be
   * incomplete.
   */
  protected output(done: (events: readonly OutputEvent[], upTo: number) => void): void {
    this.#open((partitions) => {
      const upToDate = (isAll: boolean): void => {
        if (!isAll) {
          this.#readCheckpoints(this.#consumer, partitions, upToDate);
          return;
        }
        const events: OutputEvent[] = [];
        together(
          partitions.output.map((partition) => (read) => this.#readOutput(partition, events, read)),
          () => done(events, this.#last.checkpoint),
        );
      };
      upToDate(false);
    });
  }

  /** Partitions are read independently: at the end of one, each fetch waits for the open checkpoint. */
  #readOutput(partition: number, events: OutputEvent[], done: () => void): void {
    this.#consumer.poll([{ partition, offset: this.#ends.get(partition) ?? 0 }], ([polled]) => {
      if (polled === undefined) {
        done();
        return;
      }
      this.#ends.set(partition, polled.next);
      for (const record of polled.records) events.push(readOutput(record));
      this.#readOutput(partition, events, done);
    });
  }
}
