/** One container on a machine of the simulator, and the commands that run in it. */
import { posix } from 'node:path';
import type { NodeId } from '../../../core/node.ts';
import type { CommandIo, Environment, Launcher, RunningCommand } from '../../../runtimes/program-runtime.ts';
import type { ContainerMount } from '../../../sim/kernel/containers/spec.ts';
import type { Kernel } from '../../../sim/kernel/kernel.ts';
import type { Machine, Process } from '../../../sim/process.ts';
import { unsupported } from '../../compose/model.ts';
import {
  commandsAmong,
  type FoundCommand,
  TEST_DIRECTORY,
} from '../../project/test-commands/find-commands.ts';
import type { ContainerPlan } from './project-plan.ts';
import { REPORT_ENVIRONMENT, reportMounts } from './report-files.ts';
import { type Account, accountOf } from './users.ts';

export interface ContainerHost {
  readonly kernel: Kernel;
  readonly launcher: Launcher;
  /** See `ProjectPlan.owners`. */
  readonly owners: ReadonlyMap<string, NodeId>;
  /** Receives each line that a process writes to an assertion file. */
  onReport(container: NodeId, text: string): void;
}

/** What a command may have in place of the container's own. */
export interface ExecOptions {
  readonly user?: string | undefined;
  readonly cwd?: string | undefined;
  readonly environment?: Environment;
}

export class SimContainer {
  readonly plan: ContainerPlan;
  readonly machine: Machine;
  readonly #host: ContainerHost;
  readonly #account: Account;

  /** Replaces the container that the machine has had. Throws `BadInputError`. */
  constructor(host: ContainerHost, plan: ContainerPlan) {
    const { kernel, owners } = host;
    const { id } = plan.replica;
    this.#host = host;
    this.plan = plan;
    this.machine = kernel.world.machine(id);
    const mounts = plan.mounts.map((mount): ContainerMount => {
      if (mount.type !== 'volume') return mount;
      const owner = owners.get(mount.name);
      return { ...mount, owner: owner === undefined ? null : kernel.world.machine(owner) };
    });
    const reports = reportMounts((text) => host.onReport(id, text));
    if (this.machine.storage !== null) this.machine.storage.isJournaled = true;
    kernel.containers.create(this.machine, {
      ...plan.spec,
      image: plan.image,
      mounts: [...mounts, ...reports],
    });
    this.#account = this.#accountOf(plan.user);
  }

  /** Throws `BadInputError` for a command that is not executable. */
  testCommands(): FoundCommand[] {
    const list = (...path: string[]) => this.#host.kernel.containers.list(this.machine, posix.join(...path));
    const service = this.machine.id;
    return commandsAmong(
      list(TEST_DIRECTORY).flatMap(({ name: template }) =>
        list(TEST_DIRECTORY, template)
          .filter(({ isDirectory }) => !isDirectory)
          .map(({ name: command, isExecutable }) => ({ service, template, command, isExecutable })),
      ),
    );
  }

  /** Runs the container's own command, as the first of a new incarnation. */
  start(process: Process, io: CommandIo): RunningCommand {
    const { service, argv } = this.plan;
    // Nobody types into the container, but a program such as `cat` waits for input instead of exiting.
    const hasInput = service.stdin_open === true || service.tty === true;
    return this.#run(process, argv, { ...io, hasInput }, { isMain: true });
  }

  /** Runs a further command, as `docker exec` does. */
  exec(process: Process, argv: readonly string[], io: CommandIo, options: ExecOptions = {}): RunningCommand {
    return this.#run(process, argv, io, { ...options, isMain: false });
  }

  #run(
    process: Process,
    argv: readonly string[],
    io: CommandIo,
    { user: other, cwd, environment, isMain }: ExecOptions & { readonly isMain: boolean },
  ): RunningCommand {
    const { plan } = this;
    const { home, ...user } = other ? this.#accountOf(other) : this.#account;
    const own = { HOSTNAME: plan.spec.hostname, HOME: home, ...plan.environment, ...REPORT_ENVIRONMENT };
    return this.#host.launcher.run(process, argv, {
      ...io,
      environment: { ...own, ...environment },
      cwd: cwd || plan.cwd,
      runtime: 'native',
      container: { user, isMain },
    });
  }

  #accountOf(user: string): Account {
    const { containers } = this.#host.kernel;
    const read = (path: string): string => Buffer.from(containers.read(this.machine, path) ?? []).toString();
    const added = (this.plan.service.group_add ?? []).map(String);
    const account = accountOf(user, added, { passwd: read('/etc/passwd'), group: read('/etc/group') });
    if (typeof account !== 'string') return account;
    throw unsupported(`service "${this.plan.replica.service}" runs as ${account}`);
  }
}
