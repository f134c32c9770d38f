/**
 * Starts a project as `docker compose up` does: each service after the conditions of its `depends_on`, and
 * each job to its end. The supervisor launches the nodes, and asks here whether one may boot.
 */
import { FaultlineError } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/node.ts';
import type { NodeProgram } from '../../../runtimes/node/program.ts';
import { PORTS_MS_MAX } from '../../project/published-ports.ts';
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
  readonly timeoutS: number;
  /** The setting that raises the timeout. */
  readonly timeoutName: string;
  /** False while the run waits for the system to announce `antithesis_setup`. */
  isSetUp(): boolean;
  onPhase(doing: string): void;
}

export class ProjectStartup {
  readonly #parts: StartupParts;
  readonly #jobs = new Map<NodeId, Promise<void>>();
  #phase = '';
  #isSettled = false;

  constructor(parts: StartupParts) {
    this.#parts = parts;
  }

  /** Until the load begins, the progress line names the services that have started and are not ready. */
  showProgress(): void {
    if (this.#isSettled) return;
    const { services, checks, onPhase } = this.#parts;
    const isAwaited = ({ id, plan, role, startCount, hasFinished }: SimService): boolean => {
      if (startCount === 0 || hasFinished) return false;
      if (plan.replica.isJob || role.isOneShot) return true;
      return plan.health === undefined ? checks.get(id)!.mayBeStarting : !checks.get(id)!.isHealthy;
    };
    const ids = [...services.values()].filter(isAwaited).map(({ id }) => id);
    const phase = `starting the services${ids.length === 0 ? '' : `, waiting for ${ids.join(', ')}`}`;
    if (phase !== this.#phase) onPhase(phase);
    this.#phase = phase;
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
    const endMs = this.#deadlineMs();
    const restarts = new Restarts();
    for (;;) {
      let failure: { readonly reason: string; readonly isFinal: boolean } | undefined;
      job.events = { ...job.events, onExit: (reason, _, isFinal) => (failure = { reason, isFinal }) };
      control.outside(() => job.boot());
      await this.#until(endMs, () => (job.hasFinished || failure ? undefined : incomplete(job)));
      if (failure === undefined) return;
      if (failure.isFinal || job.plan.restart === 'no' || clock.monotonicMs() >= endMs)
        throw new FaultlineError('node-died', `the job "${job.id}" failed: ${failure.reason}`);
      restarts.add(clock.monotonicMs(), failure.reason);
      await sleep(restarts.backoffMs, clock);
    }
  }

  /** Every node has been up. Throws a `FaultlineError` if one has not stayed up, or if a job fails. */
  async untilSettled(supervisor: Supervisor): Promise<void> {
    const { services, checks, clock, isSetUp } = this.#parts;
    await Promise.all(this.#jobs.values());
    const checkExits = (): void => {
      const exited = [...checks.keys()].find((id) => supervisor.hasExited(id));
      if (exited !== undefined) throw new FaultlineError('node-died', supervisor.errorOf(exited)!);
    };
    await this.#until(this.#deadlineMs(), () => {
      checkExits();
      const running = [...services.values()].find(({ role, hasFinished }) => role.isOneShot && !hasFinished);
      if (running !== undefined) return incomplete(running);
      return isSetUp() ? undefined : 'no service has reported antithesis_setup';
    });
    await sleep(SETTLE_MS, clock);
    await this.#until(this.#deadlineMs(), () => {
      checkExits();
      const unready = [...checks.keys()].find((id) => supervisor.isUnready(id));
      return (
        unready &&
        `service "${unready}" keeps exiting and being restarted; ${services.get(unready)!.lastLines}`
      );
    });
    await this.#untilPortsOpen();
    checkExits();
    this.#isSettled = true;
    this.#parts.onPhase('setting up the clients');
  }

  /** Lets the probes see what the ports do before the first fault. A port that stays closed is no error. */
  async #untilPortsOpen(): Promise<void> {
    const { checks, clock } = this.#parts;
    for (const endMs = clock.monotonicMs() + PORTS_MS_MAX; clock.monotonicMs() < endMs; ) {
      await Promise.all([...checks.values()].map((each) => each.mayBeStarting && each.probe()));
      if (![...checks.values()].some(({ mayBeStarting }) => mayBeStarting)) return;
      this.showProgress();
      await sleep(CONTAINER_START_MS, clock);
    }
  }

  #deadlineMs(): number {
    return this.#parts.clock.monotonicMs() + this.#parts.timeoutS * 1000;
  }

  /** `pending` returns what is still awaited, as a clause. */
  async #until(endMs: number, pending: () => string | undefined): Promise<void> {
    const { clock, timeoutS, timeoutName } = this.#parts;
    for (let reason = pending(); reason !== undefined; reason = pending()) {
      if (clock.monotonicMs() > endMs) {
        const message = `the project was not ready within ${timeoutS} s (${timeoutName}): ${reason}`;
        throw new FaultlineError('start-timeout', message);
      }
      this.showProgress();
      await sleep(POLL_MS, clock);
    }
  }
}

function incomplete({ id, lastLines }: SimService): string {
  return `the job "${id}" has not completed; ${lastLines}`;
}
