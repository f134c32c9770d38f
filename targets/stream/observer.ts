/** What the invariants see of a job, including messages to the same node. Observers must change nothing. */
import type { Polled } from '../log/system.ts';
import type { StreamEvent } from './api/job.ts';
import type { StreamMessage } from './messages.ts';
import type { Assignment } from './runtime/assignment.ts';
import type { KeyChange, StoredKey } from './runtime/keyed-state.ts';
import type { StagePart } from './runtime/stage-part.ts';

/** Observes one job on one node. */
export interface RunnerObserver {
  onSend(message: StreamMessage): void;
  observeWorker(options: Assignment, stages: readonly StagePart[]): WorkerObserver | undefined;
}

export interface WorkerObserver {
  /** Only the disk backend reports this, because its keys cannot be inspected. */
  onKeyRestored(stage: number, key: string, stored: StoredKey): void;
  onRestored(): void;
  onStart(): void;
  /** Called before the records are processed. */
  onPolled(polled: Polled): void;
  onBarrierInjected(checkpoint: number, isSavepoint: boolean): void;
  /** A stage has emitted an event. The next two methods follow once it has handled its input. */
  onEmit(stage: number, event: StreamEvent): void;
  onEvent(stage: number, event: StreamEvent): void;
  onWatermark(stage: number, timeMs: number): void;
  onKeyWritten(stage: number, change: KeyChange, isSavepoint: boolean): void;
  /** A stage has written its state for the checkpoint. */
  onBarrier(stage: number, checkpoint: number): void;
  onOutput(events: readonly StreamEvent[], checkpoint: number): void;
  /** The worker has encoded all of the checkpoint. */
  onEncoded(checkpoint: number): void;
}
