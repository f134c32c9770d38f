/** The node program: a log broker, plus a runner for each job. */

import type { Env, NodeId, NodeProgram } from '../../src/index.ts';
import type { LogNode } from '../log/system.ts';
import type { Job } from './api/job.ts';
import { JOB_PARTS, type JobParts, JobRunner, type JobRunnerOptions } from './job-runner.ts';
import { JOBS } from './jobs/jobs.ts';
import { LogHost } from './log-host.ts';
import type { Message, StreamMessage } from './messages.ts';
import type { RunnerObserver } from './observer.ts';
import { outputTopic } from './runtime/topics.ts';
import { settingsOf } from './settings.ts';

const TICK_MS = 100;

export class StreamNode implements NodeProgram<Message> {
  /** For invariants. */
  newObserver: ((runner: JobRunner, options: JobRunnerOptions) => RunnerObserver) | null = null;
  readonly #env: Env<Message>;
  readonly #log: LogHost;
  readonly #parts: JobParts;
  readonly #jobs: readonly Job[];
  /** Keyed by job index. */
  readonly #runners = new Map<number, JobRunner>();

  constructor(env: Env<Message>, parts: Partial<JobParts> = {}, jobs: readonly Job[] = JOBS) {
    this.#env = env;
    this.#jobs = jobs;
    this.#log = new LogHost(env);
    this.#parts = { ...JOB_PARTS, ...parts };
  }

  onStart(): void {
    this.#log.start();
    this.#tick();
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.kind === 'log') this.#log.onMessage(from, message.message);
    else if (message.kind === 'savepoint')
      this.#runners.get(this.#jobs.findIndex(({ name }) => name === message.job))?.savepoint(message.name);
    else this.#runners.get(message.job)?.onMessage(from, message.message);
  }

  onTurnEnd(): void {
    for (const runner of this.#runners.values()) runner.endTurn();
    this.#log.endTurn();
  }

  readonly #tick = (): void => {
    this.#env.after(TICK_MS, this.#tick);
    this.#jobs.forEach((job, number) => {
      if (!this.#runners.has(number) && this.#isWanted(job)) this.#startJob(number);
    });
    for (const runner of this.#runners.values()) runner.tick();
  };

  #isWanted({ name, sources, isOnDemand }: Job): boolean {
    if (isOnDemand) return this.#log.hasTopic(outputTopic(name));
    return sources.some(({ topic }) => this.#log.hasTopic(topic));
  }

  #startJob(job: number): void {
    const env = this.#env;
    const { checkpointMs, keyGroups, upgradeAfter, rebalanceMs } = settingsOf(env);
    const options: JobRunnerOptions = {
      env: env as unknown as Env<never>,
      link: this.#log.link,
      diskId: this.#log.broker.diskId,
      job: this.#jobs[job]!,
      topics: { partitions: 1, replicationFactor: Number(env.settings.replicas), cleanup: 'delete' },
      keyGroups,
      checkpointMs,
      upgradeAfter,
      rebalanceMs,
      parts: this.#parts,
      send: (to, message) => this.#send(env.nodes[to - 1]!, job, message),
    };
    const runner = new JobRunner(options);
    runner.observer = this.newObserver?.(runner, options);
    this.#runners.set(job, runner);
    runner.start();
  }

  #send(to: NodeId, job: number, message: StreamMessage): void {
    this.#env.send(to, { kind: 'stream', job, message });
  }

  /** For invariants. */
  get broker(): LogNode {
    return this.#log.broker;
  }

  /** For invariants. */
  get runners(): readonly JobRunner[] {
    return [...this.#runners.values()];
  }

  role(): string {
    return this.runners.some(({ manager }) => manager !== null) ? 'manager' : 'worker';
  }

  status(): Readonly<Record<string, string | number | boolean | null>> {
    const jobs = this.runners.flatMap(({ jobName, manager, status }) => [
      [jobName, status] as const,
      [`${jobName}LastCheckpoint`, manager?.status.checkpoint ?? 0] as const,
    ]);
    return { ...this.#log.status(), ...Object.fromEntries(jobs) };
  }
}
