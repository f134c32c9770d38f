/**
 * The start of a project, on an engine, on Kubernetes and in the simulator. The load begins when the
 * services are ready, the jobs have completed, the system has announced its setup, and the ports are open.
 */
import { FaultlineError } from '../../core/errors.ts';
import { traitsOf } from '../../target/kinds.ts';
import type { ClusterSpec } from '../deployment.ts';
import { type ControlClock, sleep } from '../server/timeout.ts';
import type { ProbedService } from './health.ts';

/** The line with which a service says that the load may begin. */
const SETUP_COMPLETE = /"antithesis_setup"\s*:\s*\{.*"status"\s*:\s*"complete"/;
/** How long a start waits for the ports of a service without a health check. */
const PORTS_MS_MAX = 10_000;

/** Describes what is still awaited, as a clause. Only a timeout calls it, because it may read logs. */
export type Pending = () => string | Promise<string>;

/** How a deployment waits. */
export interface Polling {
  readonly clock: ControlClock;
  readonly pollMs: number;
  /** The start of the message of a timeout, if it is not "the project was not ready". */
  readonly notReady?: string;
  /** The total time for which the platform has delayed the project. It does not count against the timeout. */
  excusedMs?(): number;
  /** Throws if the platform, and not the system, has caused the timeout. */
  checkAtTimeout?(): Promise<void>;
  /** Called before each sleep. */
  onWait?(): void;
}

export interface StartupDriver extends Polling {
  readonly nodes: readonly ProbedService[];
  readonly portPollMs: number;
  /** The signal is aborted when the run ends. */
  readonly signal?: AbortSignal;
  /** Undefined if the services are ready and the jobs have completed. Throws if the start has failed. */
  pending(): Promise<Pending | undefined> | Pending | undefined;
  /** False while a service that seems ready may have crashed without the platform's noticing. */
  isStable?(): boolean;
  /** The deployment's own steps before the first probe of the ports. */
  onReady(): Promise<void>;
}

type StartupSpec = Pick<ClusterSpec, 'target' | 'settings' | 'startTimeoutS' | 'onPhase'>;

export class ProjectStartup {
  readonly #spec: StartupSpec;
  #isSetUp: boolean;
  #phase = '';

  constructor(spec: StartupSpec) {
    this.#spec = spec;
    this.#isSetUp = spec.settings.waitForSetup !== 'yes';
  }

  /** Receives every line that a service logs or reports. */
  onLog(text: string): void {
    this.#isSetUp ||= SETUP_COMPLETE.test(text);
  }

  showProgress(awaited: readonly string[] = []): void {
    const waiting = awaited.length === 0 ? '' : `, waiting for ${awaited.join(', ')}`;
    const phase = `starting the ${serviceWording(this.#spec).noun}s${waiting}`;
    if (phase !== this.#phase) this.#spec.onPhase?.(phase);
    this.#phase = phase;
  }

  /** Resolves when the load may begin. Throws a `FaultlineError` at the timeout, or the driver's error. */
  async run(driver: StartupDriver): Promise<void> {
    const setup: Pending = () => `no ${serviceWording(this.#spec).noun} has reported antithesis_setup`;
    const pending = async () => (await driver.pending()) ?? (this.#isSetUp ? undefined : setup);
    const endMs = this.deadlineMs(driver);
    for (;;) {
      await this.until(driver, pending, endMs);
      if (driver.isStable?.() ?? true) break;
      await sleep(driver.pollMs, driver.clock);
    }
    await driver.onReady();
    await untilPortsOpen(driver);
  }

  /** When a wait that starts now times out. */
  deadlineMs(polling: Polling): number {
    return chargedMs(polling) + 1000 * projectStartTimeoutS(this.#spec);
  }

  /** Polls until nothing is pending. */
  async until(
    polling: Polling,
    pending: StartupDriver['pending'],
    endMs: number = this.deadlineMs(polling),
  ): Promise<void> {
    const { clock, pollMs, notReady = 'the project was not ready' } = polling;
    for (let describe = await pending(); describe !== undefined; describe = await pending()) {
      if (chargedMs(polling) > endMs) {
        await polling.checkAtTimeout?.();
        const limit = `${projectStartTimeoutS(this.#spec)} s (${serviceWording(this.#spec).timeoutName})`;
        throw new FaultlineError('start-timeout', `${notReady} within ${limit}: ${await describe()}`);
      }
      polling.onWait?.();
      await sleep(pollMs, clock);
    }
  }
}

function chargedMs(polling: Polling): number {
  return polling.clock.monotonicMs() - (polling.excusedMs?.() ?? 0);
}

/** Lets the probes see what the ports do before the first fault. A port that stays closed is not an error. */
async function untilPortsOpen(driver: StartupDriver): Promise<void> {
  const { nodes, clock, portPollMs, signal } = driver;
  const endMs = clock.monotonicMs() + PORTS_MS_MAX;
  while (!signal?.aborted && clock.monotonicMs() < endMs) {
    await Promise.all(nodes.filter(mayOpenPorts).map((node) => node.probe()));
    if (!nodes.some(mayOpenPorts)) return;
    driver.onWait?.();
    await sleep(portPollMs, clock);
  }
}

export function mayOpenPorts({ isUp, hasFinished, ports }: ProbedService): boolean {
  return isUp && !hasFinished && ports?.mayBeStarting === true;
}

/** The limit on the start of all services: `--start-timeout`, or else the project's setting. */
export function projectStartTimeoutS(spec: Pick<ClusterSpec, 'startTimeoutS' | 'settings'>): number {
  return spec.startTimeoutS ?? Number(spec.settings.startTimeoutS);
}

/** How the supervisor's messages name a service, and the limit of its start that is in force. */
export function serviceWording({ target, startTimeoutS }: Pick<ClusterSpec, 'target' | 'startTimeoutS'>): {
  readonly noun: string;
  readonly timeoutName: string;
} {
  const timeoutName = startTimeoutS === undefined ? '--set startTimeoutS=N' : '--start-timeout';
  return { noun: traitsOf(target).noun, timeoutName };
}
