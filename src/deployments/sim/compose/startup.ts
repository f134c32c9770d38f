/**
 * Starts a project as `docker compose up` does: each service after the conditions of its `depends_on`, and
 * each job to its end. The supervisor launches the nodes, and asks here whether one may boot.
 */
import { FaultlineError } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/node.ts';
import type { NodeProgram } from '../../../runtimes/node/program.ts';
import { mayOpenPorts, type Pending, type Polling, type ProjectStartup } from '../../project/startup.ts';
import { Restarts } from '../../server/restarts.ts';
import type { Supervisor } from '../../server/supervisor.ts';
import { type ControlClock, sleep } from '../../server/timeout.ts';
import type { SimService } from './service.ts';
import type { ServiceChecks } from './service-checks.ts';

const POLL_MS = 50;
/** An engine takes about this long to start a container, and projects without health checks rely on it. */
const CONTAINER_START_MS = 500;
/** A service that exits this soon after the last start has failed to start, and has not crashed. */
const SETTLE_MS = 1000;

export interface StartupParts {
  readonly services: ReadonlyMap<NodeId, SimService>;
  readonly checks: ReadonlyMap<NodeId, ServiceChecks>;
  readonly control: NodeProgram;
  readonly clock: ControlClock;
  onPhase(doing: string): void;
}

export class SimStartup {
  readonly #startup: ProjectStartup;
  readonly #polling: Polling;
  readonly #parts: StartupParts;
  readonly #jobs = new Map<NodeId, Promise<void>>();
  #isSettled = false;

  constructor(startup: ProjectStartup, parts: StartupParts) {
    this.#startup = startup;
    this.#polling = { clock: parts.clock, pollMs: POLL_MS, onWait: () => this.showProgress() };
    this.#parts = parts;
  }

  /** Until the load begins, the progress line names the services that have started and are not ready. */
  showProgress(): void {
    if (this.#isSettled) return;
    const { services, checks } = this.#parts;
    const isAwaited = ({ id, plan, role, startCount, hasFinished }: SimService): boolean => {
      if (startCount === 0 || hasFinished) return false;
      if (plan.replica.isJob || role.isOneShot) return true;
      return plan.health === undefined ? mayOpenPorts(checks.get(id)!) : !checks.get(id)!.isHealthy;
    };
    this.#startup.showProgress([...services.values()].filter(isAwaited).map(({ id }) => id));
  }

  /** Resolves when the service may start for the first time. */
  async untilDue(service: SimService): Promise<void> {
    const dependencies = Object.entries(service.plan.service.depends_on ?? {});
    const waits = dependencies.flatMap(([name, { condition }]) =>
      [...this.#parts.services.values()]
        .filter(({ plan }) => plan.replica.service === name)
        .map((other) => this.#untilMet(other, condition)),
    );
    await Promise.all(waits);
  }

  async #untilMet(other: SimService, condition: string | undefined): Promise<void> {
    const { checks, clock } = this.#parts;
    if (other.plan.replica.isJob) {
      const completion = this.#completion(other);
      if (condition === 'service_completed_successfully') return completion;
    }
    // If the dependency does not start, the supervisor ends the run with the cause.
    const isMet = (): boolean =>
      condition === 'service_healthy' ? checks.get(other.id)?.isHealthy !== false : other.startCount > 0;
    while (!isMet()) await sleep(POLL_MS, clock);
    if (condition !== 'service_healthy') await sleep(CONTAINER_START_MS, clock);
  }

  /** Starts the jobs, each as soon as it is due. */
  beginJobs(): void {
    for (const service of this.#parts.services.values())
      if (service.plan.replica.isJob) this.#completion(service);
  }

  #completion(job: SimService): Promise<void> {
    const completion = this.#jobs.get(job.id) ?? this.untilDue(job).then(() => this.runJob(job));
    // A dependent service or `untilSettled` awaits this promise, and reports its failure.
    if (!this.#jobs.has(job.id)) completion.catch(() => {});
    this.#jobs.set(job.id, completion);
    return completion;
  }

  /** Runs the job until it succeeds, as often as its restart policy allows. */
  async runJob(job: SimService): Promise<void> {
    const { control, clock } = this.#parts;
    const endMs = this.#startup.deadlineMs(this.#polling);
    const restarts = new Restarts();
    for (;;) {
      let failure: { readonly reason: string; readonly isFinal: boolean } | undefined;
      job.events = { ...job.events, onExit: (reason, _, isFinal) => (failure = { reason, isFinal }) };
      control.outside(() => job.boot());
      const pending = () => (job.hasFinished || failure ? undefined : incomplete(job));
      await this.#startup.until(this.#polling, pending, endMs);
      if (failure === undefined) return;
      if (failure.isFinal || job.plan.restart === 'no' || clock.monotonicMs() >= endMs)
        throw new FaultlineError('node-died', `the job "${job.id}" failed: ${failure.reason}`);
      restarts.add(clock.monotonicMs(), failure.reason);
      await sleep(restarts.backoffMs, clock);
    }
  }

  /** Every node has been up. Throws a `FaultlineError` if one has not stayed up, or if a job fails. */
  async untilSettled(supervisor: Supervisor): Promise<void> {
    const { services, checks, clock } = this.#parts;
    await Promise.all(this.#jobs.values());
    const checkExits = (): void => {
      const exited = [...checks.keys()].find((id) => supervisor.hasExited(id));
      if (exited !== undefined) throw new FaultlineError('node-died', supervisor.errorOf(exited)!);
    };
    const runningJob = (): Pending | undefined => {
      checkExits();
      const running = [...services.values()].find(({ role, hasFinished }) => role.isOneShot && !hasFinished);
      return running && incomplete(running);
    };
    const restartingService = (): Pending | undefined => {
      checkExits();
      const id = [...checks.keys()].find((each) => supervisor.isUnready(each));
      if (id === undefined) return undefined;
      return () => `service "${id}" keeps exiting and being restarted; ${services.get(id)!.lastLines}`;
    };
    await this.#startup.run({
      ...this.#polling,
      nodes: [...checks.values()],
      portPollMs: CONTAINER_START_MS,
      pending: runningJob,
      onReady: async () => {
        await sleep(SETTLE_MS, clock);
        await this.#startup.until(this.#polling, restartingService);
      },
    });
    checkExits();
    this.#isSettled = true;
    this.#parts.onPhase('setting up the clients');
  }
}

function incomplete(job: SimService): Pending {
  return () => `the job "${job.id}" has not completed; ${job.lastLines}`;
}
