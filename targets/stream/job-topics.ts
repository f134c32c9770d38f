/** Opens a job's topics. Nodes and clients both do this, and the first to do so creates them. */
import type { BrokerClient, NewTopic } from '../log/system.ts';
import type { Job } from './api/job.ts';
import { checkpointTopic, type JobPartitions, numbersOf, outputTopic, stateTopic } from './runtime/topics.ts';

const SOURCE_PARTITIONS = 3;

export interface TopicsOptions {
  readonly replicationFactor: number;
  readonly keyGroups: number;
}

export function openTopics(
  link: BrokerClient,
  job: Job,
  { replicationFactor, keyGroups }: TopicsOptions,
  done: (partitions: JobPartitions) => void,
): void {
  const open = (
    name: string,
    partitions: number,
    cleanup: NewTopic['cleanup'],
    then: (n: number[]) => void,
  ) =>
    link.open([name], { partitions, replicationFactor: replicationFactor, cleanup }, ([topic]) =>
      then(numbersOf(topic!)),
    );
  const sources = new Map<string, readonly number[]>();
  const openSources = (i: number): void => {
    const source = job.sources[i];
    if (source === undefined) {
      open(stateTopic(job.name), keyGroups, 'compact', (state) =>
        open(outputTopic(job.name), keyGroups, 'delete', (output) =>
          open(checkpointTopic(job.name), 1, 'compact', ([checkpoints]) =>
            done({ sources, state, output, checkpoints: checkpoints! }),
          ),
        ),
      );
      return;
    }
    open(source.topic, SOURCE_PARTITIONS, 'delete', (numbers) => {
      sources.set(source.topic, numbers);
      openSources(i + 1);
    });
  };
  openSources(0);
}
