/** One replica of a service across its incarnations: a node, or a job. */

import type { NodeView } from '../../../core/context.ts';
import { CrashError } from '../../../core/crash.ts';
import type { NodeId } from '../../../core/node.ts';
import type { CommandIo, ProgramExit, RunningCommand } from '../../../runtimes/program-runtime.ts';
import type { Process } from '../../../sim/process.ts';
import type { SimWorld } from '../../../sim/world.ts';
import { jobHint, type ServiceRole } from '../../compose/service-roles.ts';
import type { StopRequest } from '../../deploys/stops.ts';
import { statusOf } from '../../deploys/stops.ts';
import { exitOutcome } from '../../project/exits.ts';
import { exitReason, lastLogLines, retainLine, serverCrash } from '../../server/exit-reason.ts';
import type { SimNode, SimNodeEvents } from '../node-set.ts';
import { logOutput } from '../program-output.ts';
import { type ContainerHost, SimContainer } from './container.ts';
import type { ContainerPlan } from './project-plan.ts';

export class SimService implements SimNode {
  readonly id: NodeId;
  readonly isNative = true;
  container: SimContainer;
  role: ServiceRole = { isSpared: false, mayFinish: false, isOneShot: false };
  events: SimNodeEvents;
  /** Runs before the stop signal is sent, and calls back when it is done. */
  beforeStop: (done: () => void) => void = (done) => done();
  startCount = 0;
  /** The service is a one-shot service, and has exited with code 0. */
  hasFinished = false;
  /** The service has finished, but may as well be a worker that a fault made give up. */
  mayHaveGivenUp = false;
  readonly #host: ContainerHost;
  readonly #world: SimWorld;
  readonly #versions: readonly ContainerPlan[];
  #main: RunningCommand | undefined;
  /** Set while it has been asked to stop. */
  #onStopped: ((exit: ProgramExit) => void) | undefined;
  #lastLines: string[] = [];
  #exitCount = 0;

  constructor(host: ContainerHost, versions: readonly ContainerPlan[], onLog: (text: string) => void) {
    this.#host = host;
    this.#world = host.kernel.world;
    this.#versions = versions;
    this.container = new SimContainer(host, versions[0]!);
    this.id = this.container.machine.id;
    this.events = { onLog, onExit: () => {} };
  }

  get plan(): ContainerPlan {
    return this.container.plan;
  }

  get stopDefaults(): StopRequest {
    return this.plan.stop;
  }

  get view(): Pick<NodeView, 'isSpared'> {
    return this.role.isSpared || this.hasFinished ? { isSpared: true } : {};
  }

  get lastLines(): string {
    return lastLogLines(this.#lastLines);
  }

  /** Replaces its container, which must be down, unless that is of this version already. */
  useVersion(index: number): void {
    const plan = this.#versions[index]!;
    if (plan === this.plan) return;
    this.container = new SimContainer(this.#host, plan);
    this.hasFinished = false;
    this.#exitCount = 0;
  }

  boot(): void {
    const process = this.#world.spawn(this.container.machine);
    this.#onStopped = undefined;
    this.startCount++;
    // A one-shot service stays up without a program, so that no heal runs it again.
    if (this.hasFinished) return;
    this.#world.actions?.add(this.id, { kind: 'native' }, []);
    this.#lastLines = [];
    const output = logOutput((text) => {
      retainLine(this.#lastLines, text);
      this.events.onLog(text);
    });
    this.#main = this.container.start(process, { ...output, onExit: (exit) => this.#onExit(exit) });
  }

  requestStop(signal: string, onStopped: (exit: ProgramExit) => void): void {
    const { machine } = this.container;
    const { process } = machine;
    this.#onStopped = onStopped;
    if (this.hasFinished) this.#world.begin(process!, () => this.#onExit({ code: 0, signal: null }));
    else this.beforeStop(() => machine.process === process && this.#main!.signal(signal));
  }

  exec(process: Process, words: readonly string[], io: CommandIo): RunningCommand {
    return this.container.exec(process, words, io);
  }

  #onExit(exit: ProgramExit): void {
    const { machine, plan } = this.container;
    const status = statusOf(exit);
    if (this.#onStopped !== undefined) {
      this.#onStopped(exit);
      this.#world.kill(machine, { how: 'stopped', status });
      return;
    }
    const isFailure = exit.code !== 0;
    const outcome = exitOutcome(this.role, {
      isClean: !isFailure,
      // `SimStartup` runs a job again, and only after a failure.
      restart: plan.replica.isJob ? 'no' : plan.restart,
      isAfterFault: !this.#world.isFaultFree,
    });
    if (outcome === 'finished' || outcome === 'may-have-given-up') {
      this.hasFinished = true;
      this.mayHaveGivenUp = outcome === 'may-have-given-up';
      if (plan.replica.isJob) this.#world.kill(machine);
      return;
    }
    const hint = isFailure || outcome === 'restarts' ? '' : jobHint(plan.replica);
    const reason = exitReason(status + hint, this.#lastLines);
    if (machine.process !== null) this.events.onExit(reason, isFailure, ++this.#exitCount > plan.restartsMax);
    if (plan.replica.isJob) this.#world.kill(machine);
    // The world ends a process whose event throws, and records the message as the reason.
    else
      throw new CrashError(reason, { ...serverCrash(exit, this.#lastLines), service: plan.replica.service });
  }
}
