/** Load for a `stream` job: sends all events at once, and waits for the checkpoint that covers them. */
import { type Env, type Settings, scopedEnv } from '../../../src/index.ts';
import {
  BrokerClient,
  Consumer,
  encodeBatch,
  type LogMessage,
  type ProducerId,
} from '../../../targets/log/index.ts';
import type { Job } from '../../../targets/stream/api/job.ts';
import stream from '../../../targets/stream/index.ts';
import { openTopics } from '../../../targets/stream/job-topics.ts';
import { counter } from '../../../targets/stream/jobs/counter.ts';
import type { Message } from '../../../targets/stream/messages.ts';
import {
  type CheckpointRecord,
  type JobPartitions,
  jsonOf,
  recordOf,
} from '../../../targets/stream/runtime/topics.ts';
import { chosen, Nodes } from './nodes.ts';

const KEY_GROUPS = 8;
const BATCH = 1000;
const WINDOW = 2;

interface JobLoadOptions {
  readonly job: Job;
  readonly replicationFactor: number;
  readonly keyGroups: number;
}

class JobLoad {
  readonly #options: JobLoadOptions;
  readonly #link: BrokerClient;
  #producer: ProducerId = { id: 0, epoch: 0 };
  /** The offset of the next message, by partition. */
  readonly #sequences = new Map<number, number>();
  /** The offset in the checkpoint topic. */
  #readTo = 0;

  constructor(env: Env<Message>, options: JobLoadOptions) {
    this.#options = options;
    const wrap = (message: LogMessage): Message => ({ kind: 'log', message });
    this.#link = new BrokerClient(scopedEnv(env, { files: '', wrap }), env.nodes[0]!);
  }

  onMessage(_from: string, message: Message): void {
    if (message.kind === 'log') this.#link.onMessage(message.message);
  }

  /** Call first. */
  ready(): Promise<JobPartitions> {
    return new Promise((resolve) => {
      openTopics(this.#link, this.#options.job, this.#options, (partitions) => {
        this.#link.request(
          () => 1,
          { kind: 'claim', name: '' },
          (reply) => {
            if (reply.kind === 'producer') this.#producer = reply.producer;
            resolve(partitions);
          },
        );
      });
    });
  }

  /** Sends `count` events to one partition, and returns the offset after the last. */
  #send(partition: number, count: number, inputOf: (number: number) => unknown): Promise<number> {
    return new Promise((resolve) => {
      const first = this.#sequences.get(partition) ?? 0;
      this.#sequences.set(partition, first + count);
      let [next, left] = [0, Math.ceil(count / BATCH)];
      const more = (): void => {
        if (next >= count) return;
        const size = Math.min(BATCH, count - next);
        const records = Array.from({ length: size }, (_, i) => recordOf('', inputOf(next + i)));
        const origin = { producer: this.#producer, sequence: first + next, timeMs: Date.now() };
        const batch = encodeBatch({ kind: 'data', ...origin }, records);
        next += size;
        this.#link.request(
          this.#link.leaderOf(partition),
          { kind: 'produce', partition, acks: 'all', batch },
          (reply) => {
            if (reply.kind !== 'produced') throw new Error(`the log answered ${JSON.stringify(reply)}`);
            if (--left > 0) more();
            else resolve(first + count);
          },
        );
      };
      for (let i = 0; i < WINDOW; i++) more();
    });
  }

  /** Spreads events over the sources, and resolves to the checkpoint that covers them all. */
  async process(
    partitions: JobPartitions,
    count: number,
    inputOf: (number: number) => unknown,
  ): Promise<CheckpointRecord> {
    const inputs = [...partitions.sources.values()].flat();
    const share = Math.ceil(count / inputs.length);
    const sent = inputs.map(async (input, i) => {
      return [input, await this.#send(input, share, (number) => inputOf(i * share + number))] as const;
    });
    return this.#read(partitions, new Map(await Promise.all(sent)));
  }

  async #read({ checkpoints }: JobPartitions, ends: ReadonlyMap<number, number>): Promise<CheckpointRecord> {
    const consumer = new Consumer(this.#link, { waitMs: 100 });
    for (;;) {
      const [polled] = await new Promise<Parameters<Parameters<Consumer['poll']>[1]>[0]>((resolve) => {
        consumer.poll([{ partition: checkpoints, offset: this.#readTo }], resolve);
      });
      if (polled === undefined) continue;
      this.#readTo = polled.next;
      const last = jsonOf(polled.records.at(-1)!) as CheckpointRecord;
      const hasAll = [...ends].every(([partition, end]) =>
        last.sources.some((source) => source.partition === partition && source.offset >= end),
      );
      if (hasAll) return last;
    }
  }
}

type OnLog = (line: string) => void;

/** A job on its own nodes. `targetPath` is the compiled target that runs it. */
export async function runningJob(
  job: Job,
  targetPath: string,
  count: number,
  values: Settings,
  onLog: OnLog,
) {
  const nodes = await Nodes.start({
    target: stream,
    targetPath,
    count,
    settings: chosen({ flush: 'background', keyGroups: KEY_GROUPS, ...values }),
    onLog: (_node, line) => onLog(line),
  });
  const load = nodes.client(
    (env) => new JobLoad(env, { job, replicationFactor: count, keyGroups: KEY_GROUPS }),
  );
  const partitions = await load.ready();
  const send = (events: number, inputOf: (number: number) => unknown) =>
    load.process(partitions, events, inputOf);
  return { nodes, send };
}

/** The job `counter` on its own nodes. */
export async function countingJob(count: number, values: Settings, onLog: OnLog = () => {}) {
  const { nodes, send } = await runningJob(counter, 'dist/targets/stream/index.js', count, values, onLog);
  const put = (events: number, keys: number) => send(events, (number) => amountOf(number, keys));
  await put(1, 1);
  return { nodes, put };
}

/** An event of that job. */
export function amountOf(number: number, keys: number): unknown {
  return [`key ${number % keys}`, 1, number];
}
