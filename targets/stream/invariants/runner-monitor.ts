/** Routes what a job does on one node to the checks of its parts, and checks that requests get replies. */
import type { StreamMessage } from '../messages.ts';
import type { RunnerObserver, WorkerObserver } from '../observer.ts';
import type { Assignment } from '../runtime/assignment.ts';
import type { StagePart } from '../runtime/stage-part.ts';
import { Channels } from './channels.ts';
import { ManagerDuties, type RunnerContext } from './manager-duties.ts';
import { WorkerModel } from './worker-model.ts';

interface CurrentWorker {
  readonly attempt: number;
  readonly model: WorkerModel | undefined;
  readonly channels: Channels;
  isDeployed: boolean;
  /** The last checkpoint that it has reported as written. */
  written: number;
}

export class RunnerMonitor implements RunnerObserver {
  readonly #context: RunnerContext;
  readonly #self: number;
  readonly #manager: ManagerDuties;
  #worker: CurrentWorker | null = null;
  /** How many messages of each kind it has sent. */
  readonly #sent: Partial<Record<StreamMessage['kind'], number>> = {};

  constructor(context: RunnerContext) {
    this.#context = context;
    this.#self = 1 + context.env.nodes.indexOf(context.env.id);
    this.#manager = new ManagerDuties(context);
  }

  #fail(invariant: string, message: string): void {
    this.#context.cluster.fail({ invariant, message });
  }

  observeWorker(options: Assignment, stages: readonly StagePart[]): WorkerObserver | undefined {
    const { model: job, env } = this.#context;
    const { attempt } = options;
    if (this.#worker !== null && attempt <= this.#worker.attempt)
      this.#fail('job-coordination', `attempt ${attempt} replaces attempt ${this.#worker.attempt}`);
    this.#worker?.model?.onReplaced();
    const isModelled = job.references !== undefined && job.attempt(attempt) !== undefined;
    const model = isModelled ? new WorkerModel(job, options, stages) : undefined;
    const channels = new Channels(
      () => env.monotonic(),
      (message) => this.#fail('channel-discipline', message),
    );
    this.#worker = { attempt, model, channels, isDeployed: false, written: 0 };
    return model;
  }

  onDeploy(workers: readonly number[]): void {
    this.#manager.onDeploy(workers);
  }

  onRestart(why: string): void {
    this.#manager.onRestart(why);
  }

  onSend(to: number, message: StreamMessage): void {
    const { kind } = message;
    this.#sent[kind] = (this.#sent[kind] ?? 0) + 1;
    if (kind === 'alive' || kind === 'failed') return;
    const worker = this.#worker;
    if (kind === 'deploy' || kind === 'start' || kind === 'checkpoint') this.#manager.onRequest(to, message);
    else if (worker?.attempt !== message.attempt)
      this.#fail('job-coordination', `a worker sends ${kind} after it was replaced`);
    else if (kind === 'items') worker.channels.onItems(to, message);
    else if (kind === 'deployed') worker.isDeployed = true;
    else if (kind === 'written') {
      worker.written = message.checkpoint;
      worker.model?.onWritten(message.checkpoint, message.sources);
    }
  }

  aroundMessage(from: number, message: StreamMessage, handle: () => void): void {
    const { kind } = message;
    if (kind === 'alive') {
      this.#manager.onHeartbeat(from, message.incarnation);
      handle();
    } else if (kind === 'deployed' || kind === 'written' || kind === 'failed') {
      this.#manager.onReply(from, message);
      this.#manager.aroundReply(handle);
    } else if (this.#worker?.attempt !== message.attempt) handle();
    else {
      const { channels, isDeployed, written } = this.#worker;
      if (kind === 'items-ack') channels.onAck(from, message);
      if (kind === 'items') this.#expectSends('items-ack', 1, handle);
      else if (kind === 'deploy') this.#expectSends('deployed', isDeployed ? 1 : 0, handle);
      else if (kind === 'checkpoint' && message.checkpoint === written)
        this.#expectSends('written', 1, handle);
      else handle();
    }
  }

  aroundTick(tick: () => void): void {
    // A node needs no message to know that it is alive, and keeps its incarnation as long as its monitor.
    this.#manager.onHeartbeat(this.#self, 0);
    this.#expectSends('alive', this.#context.env.nodes.length - 1, () => this.#manager.aroundTick(tick));
    this.#worker?.channels.afterTick();
  }

  #expectSends(kind: StreamMessage['kind'], count: number, action: () => void): void {
    const before = this.#sent[kind] ?? 0;
    action();
    const sent = (this.#sent[kind] ?? 0) - before;
    if (sent !== count) this.#fail('job-coordination', `the node sends ${kind} ${sent} times, not ${count}`);
  }
}
