/** Tells a job's model what its manager on one node knows, and gives each worker there a model. */
import type { JobRunner } from '../job-runner.ts';
import type { StreamMessage } from '../messages.ts';
import type { RunnerObserver, WorkerObserver } from '../observer.ts';
import type { Assignment } from '../runtime/assignment.ts';
import type { StagePart } from '../runtime/stage-part.ts';
import type { JobModel } from './job-model.ts';
import { WorkerModel } from './worker-model.ts';

export class RunnerMonitor implements RunnerObserver {
  readonly #model: JobModel;
  readonly #runner: JobRunner;
  #worker: WorkerModel | undefined;
  /** The version of the job that the manager last deployed. */
  #version = 0;

  constructor(model: JobModel, runner: JobRunner) {
    this.#model = model;
    this.#runner = runner;
  }

  observeWorker(options: Assignment, stages: readonly StagePart[]): WorkerObserver | undefined {
    const job = this.#model;
    const isModelled = job.references !== undefined && job.attempt(options.attempt) !== undefined;
    this.#worker = isModelled ? new WorkerModel(job, options, stages) : undefined;
    return this.#worker;
  }

  onSend(message: StreamMessage): void {
    const model = this.#model;
    if (message.kind === 'written') this.#worker?.onWritten(message.checkpoint, message.sources);
    else if (message.kind === 'start') model.onCommitted(this.#runner.manager!.status.checkpoint);
    else if (message.kind === 'deploy') {
      this.#version = message.version;
      model.onDeploy(message.attempt, this.#runner.manager!.status.checkpoint);
    } else if (message.kind === 'checkpoint' && message.savepoint !== '') {
      const cut = model.attempt(message.attempt)!.cut(message.checkpoint);
      cut.savepoint = { topic: message.savepoint, version: this.#version };
    }
  }
}
