/** All messages between clients and nodes. */
import { type Codec, wire } from '../../src/index.ts';
import log, { type LogMessage } from '../log/system.ts';
import { type Item, items } from './runtime/item.ts';

const { flag, float, list, record, text, uint, union } = wire;

/** How far the job has read a source partition. */
export interface SourceOffset {
  readonly partition: number;
  readonly offset: number;
  /** The partition's watermark. */
  readonly watermarkMs: number;
}

/** Messages carry the number of their job attempt. Those of earlier attempts are ignored. */
export type StreamMessage =
  /** A heartbeat to all nodes. `incarnation` changes with each restart. */
  | { readonly kind: 'alive'; readonly incarnation: number }
  /** From the manager: deploys a worker. `workers` lists the node numbers in placement order. */
  | {
      readonly kind: 'deploy';
      readonly attempt: number;
      /** The job version. */
      readonly version: number;
      readonly workers: readonly number[];
      readonly sources: readonly SourceOffset[];
      /** The topic to restore the state from. */
      readonly state: string;
    }
  | { readonly kind: 'deployed'; readonly attempt: number }
  | { readonly kind: 'start'; readonly attempt: number }
  /** Starts a checkpoint, which the workers write with this producer id and epoch. */
  | {
      readonly kind: 'checkpoint';
      readonly attempt: number;
      readonly checkpoint: number;
      readonly producer: number;
      readonly epoch: number;
      /** The topic that receives a savepoint, or empty for none. */
      readonly savepoint: string;
    }
  /** A worker has written its share of the checkpoint. */
  | {
      readonly kind: 'written';
      readonly attempt: number;
      readonly checkpoint: number;
      readonly sources: readonly SourceOffset[];
    }
  | { readonly kind: 'failed'; readonly attempt: number; readonly why: string }
  /** Items for the next stage on another worker. `number` is the channel's sequence number. */
  | {
      readonly kind: 'items';
      readonly attempt: number;
      readonly stage: number;
      readonly number: number;
      readonly items: readonly Item[];
    }
  /** A cumulative acknowledgement of `items`. */
  | { readonly kind: 'items-ack'; readonly attempt: number; readonly stage: number; readonly number: number }
  /**
   * The rest is sent only with the disk backend. This one tells a worker that its checkpoint has committed,
   * unless it has restarted since it was deployed.
   */
  | {
      readonly kind: 'committed';
      readonly attempt: number;
      readonly checkpoint: number;
      readonly incarnation: number;
    }
  /** A worker is still restoring or writing its state, so the manager extends its timeout. */
  | { readonly kind: 'progress'; readonly attempt: number }
  /** A worker asks the others to pause or resume their sources. */
  | { readonly kind: 'backpressure'; readonly attempt: number; readonly isOn: boolean }
  /** A worker's changes since this checkpoint fill its cache, so the manager starts the next one early. */
  | { readonly kind: 'full'; readonly attempt: number; readonly checkpoint: number };

export type Message =
  | { readonly kind: 'log'; readonly message: LogMessage }
  /** `job` is the job's index. */
  | { readonly kind: 'stream'; readonly job: number; readonly message: StreamMessage }
  /** Broadcast by an operator: the job's manager is to write a savepoint with one of the next checkpoints. */
  | { readonly kind: 'savepoint'; readonly job: string; readonly name: string };

const sources = list(record<SourceOffset>({ partition: uint, offset: uint, watermarkMs: float }));

const streamMessage: Codec<StreamMessage> = union<StreamMessage>({
  alive: record({ incarnation: uint }),
  deploy: record({ attempt: uint, version: uint, workers: list(uint), sources, state: text }),
  deployed: record({ attempt: uint }),
  start: record({ attempt: uint }),
  checkpoint: record({ attempt: uint, checkpoint: uint, producer: float, epoch: uint, savepoint: text }),
  written: record({ attempt: uint, checkpoint: uint, sources }),
  failed: record({ attempt: uint, why: text }),
  items: record({ attempt: uint, stage: uint, number: uint, items }),
  'items-ack': record({ attempt: uint, stage: uint, number: uint }),
  committed: record({ attempt: uint, checkpoint: uint, incarnation: uint }),
  progress: record({ attempt: uint }),
  backpressure: record({ attempt: uint, isOn: flag }),
  full: record({ attempt: uint, checkpoint: uint }),
});

export const protocol: Codec<Message> = union<Message>({
  log: record({ message: log.protocol as Codec<LogMessage> }),
  stream: record({ job: uint, message: streamMessage }),
  savepoint: record({ job: text, name: text }),
});
