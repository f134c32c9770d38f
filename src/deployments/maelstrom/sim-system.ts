/** Maelstrom nodes in the simulator: each is a program, and its messages travel through the `SimWorld`. */

import type { Client } from '../../core/client.ts';
import type { Faults } from '../../core/cluster.ts';
import type { FileCoverage } from '../../core/code-coverage.ts';
import { CrashError } from '../../core/crash.ts';
import type { HostLookup } from '../../core/fingerprint.ts';
import { isNodeProgram, type MaelstromCommand } from '../../core/maelstrom-command.ts';
import type { NodeId } from '../../core/node.ts';
import type { Checker } from '../../core/verdict/checker.ts';
import type { Env, NodeProgram } from '../../env/env.ts';
import { seedDataDirectory } from '../../runtimes/data-directory.ts';
import { SimEnv } from '../../runtimes/env/sim-env.ts';
import type { BridgeEnv, ProgramEvents } from '../../runtimes/maelstrom/node-bridge.ts';
import { SERVICES } from '../../runtimes/maelstrom/services.ts';
import { NODE_RUNTIME } from '../../runtimes/node/index.ts';
import type { NodeRuntime } from '../../runtimes/node/runtime.ts';
import { REAL_DISK } from '../../runtimes/real-disk.ts';
import { dataDirectory, type FileTree } from '../../sim/kernel/fs/file-tree.ts';
import { Kernel } from '../../sim/kernel/kernel.ts';
import type { Machine, Process } from '../../sim/process.ts';
import { Storage } from '../../sim/storage.ts';
import type { SimWorld } from '../../sim/world.ts';
import type { Message } from '../../target/maelstrom/message.ts';
import type { MaelstromTarget } from '../../target/maelstrom-target.ts';
import type { ClusterSpec } from '../deployment.ts';
import { exitReason, serverCrash } from '../server/exit-reason.ts';
import { GapGuard } from '../sim/guards/gap-guard.ts';
import { gapHint } from '../sim/guards/gap-hint.ts';
import type { SimLateExits } from '../sim/late-exits.ts';
import { Launchers, type LoadedRuntimes, NATIVE } from '../sim/runtimes.ts';
import { nodeScriptCommand, type StdioCommand, stdioCommand } from '../sim/stdio-command.ts';
import type { SimSystem } from '../sim/system.ts';
import type { SliceGuard } from '../sim/time.ts';
import { locatedWords, locateProgram } from './program.ts';
import { Session } from './session.ts';
import { UnorderedLink } from './unordered-link.ts';

export class MaelstromSystem implements SimSystem {
  readonly guard: SliceGuard;
  readonly faults: Pick<Faults, 'net'>;
  readonly checkers: readonly Checker[];
  readonly gaps: GapGuard;
  readonly #world: SimWorld;
  readonly #spec: ClusterSpec;
  readonly #target: MaelstromTarget;
  readonly #command: StdioCommand;
  readonly #launcher: Launchers;
  readonly #runtime: NodeRuntime;
  readonly #session: Session;
  readonly #lateExits: SimLateExits;
  /** The nodes, the open clients, and the services that have been used. */
  readonly #machines = new Map<NodeId, Machine>();
  /** The nodes that have completed a handshake. */
  readonly #started = new Set<NodeId>();

  constructor(
    world: SimWorld,
    spec: ClusterSpec,
    target: MaelstromTarget,
    runtimes: LoadedRuntimes,
    lateExits: SimLateExits,
  ) {
    this.#world = world;
    this.#spec = spec;
    this.#target = target;
    this.#lateExits = lateExits;
    const kernel = new Kernel(world, REAL_DISK);
    this.#command = commandOf(target.maelstrom, kernel.files);
    this.#launcher = new Launchers(kernel, runtimes);
    if (spec.observers?.watch !== undefined)
      this.#launcher.watchFunctions(spec.observers.watch, this.#command.context.projects ?? []);
    this.#runtime = this.#launcher.of(NODE_RUNTIME);
    this.gaps = new GapGuard(world, this.#launcher);
    this.#session = new Session(spec, () => world.nowNs);
    this.guard = this.#runtime.turns;
    this.faults = { net: this.#session.network };
    this.checkers = [this.#session.checker];
    for (const node of spec.nodes) this.#machines.set(node, world.machine(node));
  }

  /** The load need not wait: each node holds its requests until its handshake is complete. */
  ready(): void {
    for (const node of this.#spec.nodes) this.boot(node);
  }

  isStarting(): boolean {
    return this.#started.size < this.#spec.nodes.length && this.#world.isFaultFree;
  }

  boot(node: NodeId): void {
    const machine = this.#world.machine(node);
    if (NATIVE.accepts(this.#command.words, this.#command.context)) {
      machine.storage!.isJournaled = true;
      this.#world.actions?.add(node, { kind: 'native' }, []);
    }
    seedDataDirectory(machine, {});
    const process = this.#world.spawn(machine);
    const host: BridgeEnv['host'] = {
      workload: this.#spec.workload,
      launch: (events) => this.#launch(process, events),
      onReady: () => {
        this.#started.add(node);
        this.gaps.onReady(node);
      },
      onViolation: (type, what, _isSilent, exit) => {
        // What a killed program prints before its stack has unwound never happened.
        if (!process.alive) return;
        // The world ends a process whose event throws, and the heal restarts it.
        if (exit !== undefined && this.#mayExit(machine)) {
          const stderr = this.#session.logOf(node).takeTail();
          throw new CrashError(exitReason(what, stderr), serverCrash(exit, stderr));
        }
        const hint = type === 'node-exit' ? gapHint(this.#launcher, [machine], this.#world) : undefined;
        const gap = type === 'node-exit' ? this.gaps.errorFor(node, what) : undefined;
        const failure =
          gap ?? this.#session.failureOf(node, type, hint === undefined ? what : `${what} (${hint})`, exit);
        // The throw ends a loop that floods; the abort ends the run even if the program catches it.
        this.#runtime.turns.abort(failure);
        throw failure;
      },
    };
    const bridge = this.#attach(process, (env) => this.#target.program({ ...env, host } as BridgeEnv));
    this.#world.begin(process, () => bridge.onStart());
  }

  /** It may stop rather than go on with a faulty disk. */
  #mayExit({ id, storage }: Machine): boolean {
    if (this.#lateExits.mayExit(id)) return true;
    return storage!.isFull || storage!.errors !== null || this.#spec.needs.includes('disk.corrupt');
  }

  roleOf(): string {
    return 'unknown';
  }

  client(process: number, node: NodeId): Client {
    const id = `c${process}`;
    const machine = this.#addMachine(id, `t${process % this.#spec.concurrency}`, null);
    const create = this.#target.clients[this.#spec.workload]!;
    const client = this.#attach(this.#world.spawn(machine), (env) => create(env, node));
    return {
      servingNode: node,
      invoke: (op, done) => client.invoke(op, done),
      close: () => {
        client.close();
        this.#world.removeMachine(id);
        this.#machines.delete(id);
      },
    };
  }

  codeCoverage(): readonly FileCoverage[] {
    return this.#runtime.coverage.files;
  }

  hostLookups(): readonly HostLookup[] {
    return this.#runtime.kernel.hostInputs.lookups;
  }

  nativeFiles(): readonly string[] {
    return this.#launcher.nativeFiles;
  }

  close(): void {
    this.#runtime.kernel.close();
  }

  #launch(process: Process, events: ProgramEvents): (text: string) => void {
    const { id } = process.machine;
    const log = this.#session.logOf(id);
    log.takeTail();
    const { words, context } = this.#command;
    const { input } = this.#launcher.run(process, words, {
      ...context,
      cwd: dataDirectory(id),
      hasInput: true,
      onStdout: events.onStdout,
      onStderr: (text) => {
        this.#world.actions?.add(id, { kind: 'log', text: text.trim().replaceAll('\n', ' ⏎ ') });
        log.push(text);
      },
      onExit: (exit) => events.onExit(exit),
    });
    return (text) => input!.write(text);
  }

  #attach<P extends Pick<NodeProgram<Message>, 'onMessage'>>(
    process: Process,
    create: (env: Env<Message>) => P,
  ): P {
    const env = new SimEnv(this.#world, process, this.#target.protocol);
    const program = this.#session.traffic.meter(env, create, (to) => this.#connect(process.machine, to));
    process.handler = program;
    return program;
  }

  /** A service starts with its first request, so that diagrams have no lanes for unused ones. */
  #connect(from: Machine, address: NodeId): void {
    if (!this.#machines.has(address) && Object.hasOwn(SERVICES, address)) {
      // With a disk, the world treats it as a node, whose messages are numbered and observed.
      const machine = this.#addMachine(address, address, new Storage());
      this.#attach(this.#world.spawn(machine), SERVICES[address]!).onStart();
    }
    const to = this.#machines.get(address);
    if (to !== undefined)
      from.links[to.index] ??= new UnorderedLink(from, to, this.#world, this.#session.network);
  }

  #addMachine(id: NodeId, label: string, storage: Storage | null): Machine {
    const machine = this.#world.addMachine(id, label, storage);
    this.#machines.set(id, machine);
    return machine;
  }
}

function commandOf(command: MaelstromCommand, files: FileTree): StdioCommand {
  if (!isNodeProgram(command))
    return stdioCommand({ words: locatedWords(command), subject: 'the node' }, files);
  return nodeScriptCommand(locateProgram(command), command.args);
}
