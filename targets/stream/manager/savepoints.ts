/**
 * Savepoints: full copies of a job's state that are written with a checkpoint and retained. Another job can
 * start from one, or this job can roll back to it.
 */
import { type BrokerClient, type NewTopic, Table } from '../../log/system.ts';
import type { Savepoint } from '../api/job.ts';
import {
  type CheckpointRecord,
  jsonOf,
  numbersOf,
  openState,
  savepointsTopic,
  savepointTopic,
} from '../runtime/topics.ts';

/** A savepoint that is to be written. */
export interface NewSavepoint {
  readonly name: string;
  /** Its state partitions, by key group. */
  readonly state: readonly number[];
  /** The partition that lists the job's savepoints. */
  readonly list: number;
}

export interface SavepointsOptions {
  readonly link: BrokerClient;
  readonly job: string;
  readonly topics: NewTopic;
  readonly keyGroups: number;
}

export class Savepoints {
  readonly #options: SavepointsOptions;
  readonly #wanted = new Set<string>();

  constructor(options: SavepointsOptions) {
    this.#options = options;
  }

  /** Requests a savepoint. An existing one with that name is not overwritten. */
  want(name: string): void {
    this.#wanted.add(name);
  }

  /** The next requested savepoint that does not exist yet, or null. */
  next(done: (savepoint: NewSavepoint | null) => void): void {
    const [name] = this.#wanted;
    if (name === undefined) {
      done(null);
      return;
    }
    const { job, keyGroups, link, topics } = this.#options;
    findSavepoint({ link, topics }, { job, name }, (found, list) => {
      if (found !== null) {
        this.#wanted.delete(name);
        this.next(done);
        return;
      }
      openState(link, savepointTopic(job, name), { ...topics, partitions: keyGroups }, (state) =>
        done({ name, state, list }),
      );
    });
  }
}

/** Looks up a savepoint, which is null if it does not exist. Also returns the partition that lists them. */
export function findSavepoint(
  { link, topics }: Pick<SavepointsOptions, 'link' | 'topics'>,
  { job, name }: Savepoint,
  done: (found: CheckpointRecord | null, list: number) => void,
): void {
  link.open([savepointsTopic(job)], { ...topics, partitions: 1, cleanup: 'compact' }, ([topic]) => {
    const [list] = numbersOf(topic!);
    new Table(link, list!).read((values) => {
      const value = values.get(name);
      done(value === undefined ? null : (jsonOf({ value }) as CheckpointRecord), list!);
    });
  });
}
