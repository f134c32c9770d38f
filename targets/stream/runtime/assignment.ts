/** What one worker is to run in one attempt of a job. */
import type { BrokerClient } from '../../log/system.ts';
import type { Job } from '../api/job.ts';
import type { SourceOffset } from '../messages.ts';
import type { Placement } from './placement.ts';
import type { JobPartitions } from './topics.ts';

export interface Assignment {
  readonly job: Job;
  readonly attempt: number;
  readonly self: number;
  readonly placement: Placement;
  readonly partitions: JobPartitions;
  readonly sources: readonly SourceOffset[];
  /** The topic to restore the state from. */
  readonly state: string;
  readonly link: BrokerClient;
}
