/** The containers of a Compose project as the nodes of a simulated run. See docs/reference/compose.md. */
import type { NodeHealth } from '../../../core/cluster.ts';
import { BadInputError } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/node.ts';
import { TEST_COMMANDS } from '../../../core/test-command.ts';
import type { ServerNode, ServerTarget } from '../../../target/server-target.ts';
import {
  awaitedBy,
  inStartOrder,
  jobsOf,
  neededBy,
  serviceRole,
  upgradedJobs,
} from '../../compose/service-roles.ts';
import { removableMembers } from '../../members/removable-members.ts';
import { quietRequestIn } from '../../project/quiet-periods.ts';
import { ProjectStartup, projectStartTimeoutS, serviceWording } from '../../project/startup.ts';
import {
  type CommandClients,
  commandClients,
  sparedOf,
} from '../../project/test-commands/command-clients.ts';
import { type FoundCommand, pathOf } from '../../project/test-commands/find-commands.ts';
import { ServiceProber } from '../../project/test-commands/service-prober.ts';
import type { LifeCycle } from '../../server/definition.ts';
import { ExistingTests } from '../../server/existing-tests.ts';
import type { NodeDriver } from '../../server/supervised-node.ts';
import type { Supervisor } from '../../server/supervisor.ts';
import { sleep } from '../../server/timeout.ts';
import type { NodeSet, NodeSetParts, SimNode, SimNodeEvents } from '../node-set.ts';
import { NATIVE } from '../runtimes.ts';
import type { ContainerHost } from './container.ts';
import { Executions } from './execution.ts';
import { keepsData, restoreFirstStart } from './first-start.ts';
import type { ProjectPlan } from './project-plan.ts';
import { loadProjectTarget } from './project-target.ts';
import { SimService } from './service.ts';
import { ServiceChecks } from './service-checks.ts';
import { SimStartup } from './startup.ts';

/** Most services are up by then, so their first health check passes. Each check costs a process. */
const FIRST_CHECK_MS = 100;

export class SimProject implements NodeSet {
  readonly nativeFiles = [];
  readonly tests: ExistingTests | undefined;
  readonly #parts: NodeSetParts;
  readonly #plan: ProjectPlan;
  /** The nodes and the jobs. */
  readonly #services = new Map<NodeId, SimService>();
  /** The checks of the nodes. */
  readonly #checks = new Map<NodeId, ServiceChecks>();
  /** The nodes that are creating their data, because their first start is not cached. */
  readonly #initializing = new Set<NodeId>();
  readonly #executions: Executions;
  readonly #simStartup: SimStartup;
  readonly #commands: CommandClients | undefined;
  #upgradeJobs: Promise<void> | undefined;
  readonly #startup: ProjectStartup;

  /** Throws `BadInputError`. */
  constructor(parts: NodeSetParts, plan: ProjectPlan) {
    const { spec, kernel, launcher, control, clock } = parts;
    this.#parts = parts;
    this.#plan = plan;
    const onPhase = (doing: string): void => control.outside(() => spec.onPhase?.(doing));
    this.#startup = new ProjectStartup({ ...spec, onPhase });
    this.#executions = new Executions(control);
    const host: ContainerHost = {
      kernel,
      launcher,
      owners: plan.owners,
      onReport: (id, text) => this.#log(id, text),
    };
    // An empty volume gets the files of the first image that mounts it.
    for (const { id, isJob } of inStartOrder(plan.stack)) {
      if (isJob) kernel.world.addMachine(id, id, null);
      const service = new SimService(host, plan.containers.get(id)!, (text) => this.#log(id, text));
      this.#services.set(id, service);
      if (!isJob)
        this.#checks.set(id, new ServiceChecks(service, { control, clock, executions: this.#executions }));
    }
    const found = this.#nodes.flatMap(({ container }) => container.testCommands());
    this.#assignRoles(found);
    const runsCommands = spec.workload === TEST_COMMANDS;
    this.tests = runsCommands ? this.#existingTests() : undefined;
    this.#commands = runsCommands && this.tests === undefined ? this.#commandClients(found) : undefined;
    for (const each of this.#checks.values()) each.probePorts(this.#commands instanceof ServiceProber);
    this.#simStartup = new SimStartup(this.#startup, {
      services: this.#services,
      checks: this.#checks,
      control,
      clock,
      onPhase,
    });
    for (const service of this.#nodes) this.#prepare(service);
  }

  get #nodes(): SimService[] {
    return [...this.#checks.keys()].map((id) => this.#services.get(id)!);
  }

  #assignRoles(found: readonly FoundCommand[]): void {
    const { spec } = this.#parts;
    const jobs = jobsOf(spec, this.#plan.stack);
    const spared = sparedOf(
      spec,
      this.#nodes.map(({ plan }) => plan.replica),
      found,
    );
    for (const service of this.#services.values()) {
      const { replica, health, service: definition } = service.plan;
      service.role = serviceRole(definition, {
        isJob: jobs.includes(replica.service),
        isSpared: spared.has(service.id),
        hasCommands: found.some((each) => each.service === service.id),
        hasHealthCheck: health !== undefined,
        mayLeave: removableMembers(spec).includes(service.id),
      });
    }
  }

  #existingTests(): ExistingTests | undefined {
    const { tests } = this.#plan.stack;
    if (tests === undefined) return undefined;
    const service = this.#services.get(tests.service)!;
    return new ExistingTests({
      tests,
      clock: this.#parts.clock,
      onLog: (id, text) => this.#log(id, text),
      isUp: () => service.container.machine.process?.paused === false,
      execute: (argv, stop, onLine) => this.#executions.run(service.container, { argv, stop, onLine }),
    });
  }

  #commandClients(found: readonly FoundCommand[]): CommandClients {
    const containerOf = (id: NodeId) => this.#services.get(id)!.container;
    return commandClients(this.#parts.spec, found, {
      services: this.#checks,
      clock: this.#parts.clock,
      onLog: (id, text) => this.#log(id, text),
      containers: {
        isUp: (id) => containerOf(id).machine.process?.paused === false,
        execute: (command, stop, onLine) =>
          this.#executions.run(containerOf(command.service), { argv: [pathOf(command)], stop, onLine }),
      },
    });
  }

  #prepare(service: SimService): void {
    const { spec, kernel, runtimes, control } = this.#parts;
    service.beforeStop = (done) => {
      const { pre_stop: hooks } = service.plan.service;
      const run = () =>
        this.#checks
          .get(service.id)!
          .runHooks(hooks)
          .then(() => control.outside(done));
      if (hooks === undefined) done();
      else control.later(0, () => void run());
    };
    if (!keepsData(service.plan, this.#plan)) return;
    const { onPhase, onNote } = spec;
    const workshop = { project: this.#plan, launcherOf: runtimes.get(NATIVE)!, onPhase, onNote };
    const isRepeated = spec.testsFirstStart === true || spec.settings.firstStart === 'each';
    const lines = isRepeated ? undefined : restoreFirstStart(service.id, kernel, workshop);
    if (lines === undefined) this.#initializing.add(service.id);
    for (const text of lines ?? []) this.#log(service.id, text);
  }

  #log(id: NodeId, text: string): void {
    this.#startup.onLog(text);
    this.#parts.onLog(id, text);
    if (quietRequestIn(text) === undefined) return;
    const message = `service "${id}" runs $ANTITHESIS_STOP_FAULTS, but the simulator has no quiet periods`;
    throw new BadInputError('not-simulated', `${message}; use --on compose`);
  }

  async loadTarget(): Promise<ServerTarget> {
    const target = await loadProjectTarget(this.#parts.spec, this.#parts.control);
    this.#simStartup.beginJobs();
    return { ...target, clients: { ...target.clients, [TEST_COMMANDS]: () => this.#commands!.client() } };
  }

  create(_: ServerTarget, { id }: ServerNode, { onExit }: SimNodeEvents): SimNode {
    const service = this.#services.get(id)!;
    service.events = { ...service.events, onExit };
    return service;
  }

  lifeCycleOf(target: ServerTarget, { id }: ServerNode): LifeCycle {
    const { service, restart, restartsMax } = this.#services.get(id)!.plan;
    const startTimeoutS = projectStartTimeoutS(this.#parts.spec);
    const readyTimeoutS =
      this.#parts.spec.startTimeoutS ?? Math.max(target.readyTimeoutS ?? 0, startTimeoutS);
    // Compose restarts a service in order, but an engine applies a restart policy regardless of dependencies.
    const isRestartedByEngine = restart !== 'no' && restartsMax === Infinity;
    const after = isRestartedByEngine ? [] : awaitedBy(service, this.#plan.stack.replicas);
    const needs = neededBy(service, this.#plan.stack);
    const wording = serviceWording(this.#parts.spec);
    return {
      port: undefined,
      ready: undefined,
      startTimeoutS,
      readyTimeoutS,
      restart,
      after,
      needs,
      ...wording,
    };
  }

  driverOf(id: NodeId, plain: NodeDriver, isStarting: () => boolean): NodeDriver {
    const { clock, control, versions } = this.#parts;
    const [service, checks] = [this.#services.get(id)!, this.#checks.get(id)!];
    const start = async (): Promise<void> => {
      const version = versions.indexOf(id);
      if (service.startCount === 0) await this.#simStartup.untilDue(service);
      if (version > 0) await this.#runUpgradeJobs();
      if (!isStarting()) return;
      if (plain.state() === 'down') control.outside(() => service.useVersion(version));
      await plain.start();
      this.#simStartup.showProgress();
      await checks.runHooks(service.plan.service.post_start);
      await sleep(FIRST_CHECK_MS, clock);
    };
    const probe = async (): Promise<NodeHealth> => {
      // A more frequent check could pass on the temporary server that a database's entrypoint runs.
      if (this.#initializing.has(id)) await sleep(service.plan.health?.intervalMs ?? 0, clock);
      const health = await checks.probe();
      if (health.problem === undefined) this.#initializing.delete(id);
      this.#simStartup.showProgress();
      return health;
    };
    return { ...plain, start, probe, isWithheld: () => plain.state() === 'down' };
  }

  /** A migration runs before the first service is upgraded, and no rollback undoes it. */
  #runUpgradeJobs(): Promise<void> {
    const run = async (): Promise<void> => {
      for (const { id } of upgradedJobs(this.#plan.stack)) {
        const job = this.#services.get(id)!;
        this.#parts.control.outside(() => job.useVersion(1));
        await this.#simStartup.runJob(job);
      }
    };
    this.#upgradeJobs ??= run().catch((error: unknown) => {
      this.#upgradeJobs = undefined;
      throw error;
    });
    return this.#upgradeJobs;
  }

  async untilSettled(supervisor: Supervisor): Promise<void> {
    await this.#simStartup.untilSettled(supervisor);
    const { spec, control, kernel } = this.#parts;
    // A run that 0.3.0 stored was synced here, before `setUp`, and must replay as it ran.
    if (spec.testsFirstStart === undefined) control.outside(() => kernel.containers.syncAll());
  }
}
