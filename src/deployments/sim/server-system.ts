/**
 * A server target or a Compose project in the simulator. The target's own module is a Node program: it is
 * evaluated again on a machine of its own, so that its clients and hooks use the simulated network and time.
 */

import path from 'node:path';
import type * as Timers from 'node:timers';
import type { Client } from '../../core/client.ts';
import type { Faults, NodeExit, NodeHealth, Recovery } from '../../core/cluster.ts';
import type { FileCoverage } from '../../core/code-coverage.ts';
import { BadInputError, FaultlineError, messageOf, withOwnClass } from '../../core/errors.ts';
import type { SiteUse } from '../../core/faults/thread-stall.ts';
import type { HostLookup } from '../../core/fingerprint.ts';
import { HangError } from '../../core/hang-error.ts';
import { withInstallAdvice } from '../../core/install-advice.ts';
import type { NodeId } from '../../core/node.ts';
import type { ClusterServers, NodeExec } from '../../core/node-exec.ts';
import type { Time } from '../../core/time.ts';
import type { CheckResult } from '../../core/verdict/verdict.ts';
import { NODE_RUNTIME } from '../../runtimes/node/index.ts';
import type { NodeProgram } from '../../runtimes/node/program.ts';
import type { NodeRuntime } from '../../runtimes/node/runtime.ts';
import { REAL_DISK } from '../../runtimes/real-disk.ts';
import { Kernel } from '../../sim/kernel/kernel.ts';
import { addressOf } from '../../sim/kernel/net/addresses.ts';
import type { SimWorld } from '../../sim/world.ts';
import { declaredTests } from '../../target/declared-tests.ts';
import { clientNodesOf, type ServerNode, SIMULATED_NET, serverTarget } from '../../target/server-target.ts';
import { type ClusterSpec, syncsFirstStart } from '../deployment.ts';
import type { NodeStop } from '../deploys/stops.ts';
import { NodeVersions } from '../deploys/versions.ts';
import { ServerAccess } from '../linux/server/access.ts';
import type { ClientLauncher } from '../linux/server/client-process.ts';
import { toInstallHere } from '../linux/server/install.ts';
import { serverNodes } from '../linux/server/nodes.ts';
import { ServerOperator } from '../members/server-operator.ts';
import { clusterServers } from '../server/cluster-servers.ts';
import { type LifeCycle, simulatedLimitS } from '../server/definition.ts';
import { CLEAN_EXIT_HINT } from '../server/exit-reason.ts';
import { StartError } from '../server/start-error.ts';
import { isNodesFault, type NodeDriver } from '../server/supervised-node.ts';
import { Supervisor } from '../server/supervisor.ts';
import { type ControlClock, sleep } from '../server/timeout.ts';
import { simClientLauncher } from './client-launcher.ts';
import { controlFetch } from './control-fetch.ts';
import { simConnectionFaults, simDnsFaults, simProxyFaults } from './faults/connection-faults.ts';
import { diskReachResult } from './faults/disk-reach.ts';
import { SimStallFaults } from './faults/stall-faults.ts';
import { SimStepFaults } from './faults/step-faults.ts';
import { GapGuard } from './guards/gap-guard.ts';
import { type GapContext, gapHint, hiddenTmpHint } from './guards/gap-hint.ts';
import { simNodeExec } from './node-exec.ts';
import type { NodeSet, NodeSetParts, SimNode } from './node-set.ts';
import { logOutput } from './program-output.ts';
import { Launchers, type LoadedRuntimes } from './runtimes.ts';
import { ServerInvariants } from './server-invariants.ts';
import { installFolderOf, projectsOf, ServerNodes, simulatedHttpDriver } from './server-nodes.ts';
import { ServerStops } from './server-stops.ts';
import { hasNativeServers } from './server-support.ts';
import { invariantsOf, type SimSystem } from './system.ts';
import { simTestExecutor } from './test-process.ts';
import type { SliceGuard } from './time.ts';

const CLIENT = 'client';
const PORT_POLL_MS = 5;

interface ExitDetails {
  readonly isFailure: boolean;
  readonly isRestarted: boolean;
  readonly isStartRetried: boolean;
  readonly hint: string | undefined;
}

export class ServerSystem implements SimSystem {
  readonly guard: SliceGuard;
  readonly faults: Pick<Faults, 'connections' | 'proxy' | 'dns' | 'steps' | 'stalls'>;
  readonly stalls: SimStallFaults | undefined;
  readonly stepWatcher: SimStepFaults['watcher'] | undefined;
  readonly clientNodes: readonly NodeId[];
  readonly recovery: Recovery = {
    onFault: () => this.supervisor!.onFault(),
    beforeLastHeal: () => this.supervisor!.beforeLastHeal(),
    afterHeal: (isLast) => (done) => {
      const supervisor = this.supervisor!;
      const finish = (): void => done({ ...supervisor.completeHeal(), ...this.#backoffEvidence() });
      const { retransmitsAtMs = 0 } = this.#backoffEvidence();
      supervisor.onHeal(isLast, Math.max(0, retransmitsAtMs - this.#world.nowNs / 1e6));
      // Without a wait the next fault can follow at the same instant, before any packet is sent.
      if (supervisor.isIdle) finish();
      else
        this.#control.later(
          0,
          () => void supervisor.untilRecovered().then(() => this.#runtime.turns.outside(finish)),
        );
    },
  };
  readonly versions: NodeVersions;
  readonly gaps: GapGuard;
  supervisor: Supervisor | undefined;
  readonly #world: SimWorld;
  readonly #spec: ClusterSpec;
  readonly #kernel: Kernel;
  readonly #launcher: Launchers;
  readonly #nodeSet: NodeSet;
  readonly #clock: ControlClock;
  /** That of the control program. */
  readonly #runtime: NodeRuntime;
  readonly #nodes: readonly ServerNode[];
  readonly #control: NodeProgram;
  readonly #launchClient: ClientLauncher | undefined;
  readonly #exec: NodeExec;
  readonly #stops: ServerStops;
  readonly #servers = new Map<NodeId, SimNode>();
  readonly #invariants: ServerInvariants | undefined;
  /** By the index of the world's exit. */
  readonly #exitDetails = new Map<number, ExitDetails>();
  /** When each process invoked its operation in flight. */
  readonly #inFlight = new Map<number, number>();
  readonly #excusedExits = new Set<number>();
  #access: ServerAccess | undefined;
  #operator: ServerOperator | undefined;

  constructor(
    world: SimWorld,
    spec: ClusterSpec,
    runtimes: LoadedRuntimes,
    createNodes: (parts: NodeSetParts) => NodeSet = (parts) => new ServerNodes(parts),
  ) {
    const target = serverTarget(spec.target);
    this.#world = world;
    this.#spec = spec;
    this.#kernel = new Kernel(world, REAL_DISK);
    if (target.privateRoot === true)
      for (const node of spec.nodes) this.#kernel.files.addPrivateRoot(world.machine(node));
    const launcher = new Launchers(this.#kernel, runtimes);
    this.#launcher = launcher;
    this.#runtime = launcher.of(NODE_RUNTIME);
    this.guard = this.#runtime.turns;
    this.gaps = new GapGuard(world, launcher, this.#gapContext);
    this.clientNodes = clientNodesOf(target, spec.nodes.length);
    const installFolder = installFolderOf(spec);
    this.#kernel.files.expose(installFolder);
    if (spec.observers?.watch !== undefined) launcher.watchFunctions(spec.observers.watch, projectsOf(spec));
    const machines = spec.nodes.map((node) => ({
      node,
      host: addressOf(world.machine(node)),
      installFolder,
    }));
    this.versions = NodeVersions.of(spec);
    this.#nodes = serverNodes({ ...spec, versions: this.versions }, machines);
    this.#control = this.#startControl();
    this.#clock = clockOf(this.#control);
    this.#exec = simNodeExec({
      control: this.#control,
      clock: this.#clock,
      servers: this.#servers,
      areContainers: target.kind === 'compose',
    });
    this.#nodeSet = createNodes({
      ...{ spec, launcher, runtimes, kernel: this.#kernel, versions: this.versions },
      ...{ control: this.#control, clock: this.#clock },
      onLog: (node, text) => this.#log(node, text),
    });
    const client = target.clients[spec.workload];
    if (typeof client === 'object' && 'command' in client)
      this.#launchClient = simClientLauncher(
        spec.nativeNodes?.includes(CLIENT) ? { runtime: 'native', ...client } : client,
        this.#control,
        launcher,
      );
    this.#stops = new ServerStops(this.#control, this.#runtime.turns);
    const { network } = this.#kernel;
    const restart = (node: NodeId) => void (this.supervisor!.hasExited(node) || this.boot(node));
    const steps = spec.needs?.includes('net.steps') ? new SimStepFaults(world, network, restart) : undefined;
    this.stepWatcher = steps?.watcher;
    const isStarting = (node: NodeId): boolean => this.supervisor?.viewOf(node).isStarting === true;
    const stalls = spec.needs?.includes('process.stall') ? new SimStallFaults(world, isStarting) : undefined;
    if (stalls !== undefined) launcher.watchCalls(stalls);
    this.stalls = stalls;
    this.faults = {
      ...(steps && { steps }),
      ...(stalls && { stalls }),
      connections: simConnectionFaults(world, network, world.machine(CLIENT)),
      proxy: simProxyFaults(world, network, world.machine(CLIENT)),
      dns: simDnsFaults(world, network),
    };
    // A crash point ends a node without a call of the nemesis.
    world.observers.push({
      afterTurn: () => {},
      onHappening: ({ id }, { kind }) => {
        if (kind !== 'killed') return;
        this.supervisor?.onKill(id);
        stalls?.onKilled(id);
      },
    });
    const invariants = invariantsOf(spec);
    if (invariants === undefined) return;
    const exportsOf = (node: NodeId) => this.#servers.get(node)?.exports;
    this.#invariants = new ServerInvariants(world, {
      invariants,
      workload: spec.workload,
      exportsOf,
      outside: (fn) => this.#runtime.turns.outside(fn),
    });
    world.observers.push(this.#invariants);
  }

  get exits(): readonly NodeExit[] {
    return this.#world.exits.map((exit, i) => {
      const { isRestarted, isStartRetried, hint } = this.#exitDetails.get(i) ?? {};
      return {
        ...exit,
        ...(isRestarted && { isRestarted }),
        ...(isStartRetried && { isStartRetried }),
        ...(hint && { hint }),
      };
    });
  }

  isExitExcused(index: number): boolean {
    return this.#excusedExits.has(index);
  }

  get fetch(): typeof fetch {
    return controlFetch(this.#control);
  }

  get servers(): ClusterServers {
    const own = clusterServers(this.#spec, { nodes: this.#nodes, exec: this.#exec, clock: this.#clock });
    return {
      addressOf: own.addressOf,
      exec: (...args) => new Promise((resolve) => this.#control.later(0, () => resolve(own.exec(...args)))),
    };
  }

  get #gapContext(): GapContext {
    const target = serverTarget(this.#spec.target);
    if (target.kind === 'compose') return { crossCheckOn: 'compose', areServices: true };
    return { crossCheckOn: target.privateRoot === true ? 'docker' : 'local', areServices: false };
  }

  #gapHint(nodes: readonly NodeId[]): string | undefined {
    const machines = nodes.map((node) => this.#world.machine(node));
    const missed = this.#world.isFaultFree ? this.#kernel.files.missedInTmp() : [];
    const hints = [hiddenTmpHint(missed), gapHint(this.#launcher, machines, this.#world, this.#gapContext)];
    return hints.filter(Boolean).join('; ') || undefined;
  }

  /**
   * A connection that backed off during a fault stays silent until its next retransmission. An operation that
   * waits on a half-open connection holds its client until it times out.
   */
  #backoffEvidence(): { readonly retransmitsAtMs?: number } {
    const { lastRetransmissionNs, middlebox } = this.#kernel.network;
    const usedNs = middlebox.lastHalfOpenUseNs;
    const stuckNs = [...this.#inFlight.values()].filter((invokedNs) => invokedNs <= usedNs);
    const timeoutNs = (this.#spec.opTimeoutMs ?? 0) * 1e6;
    const timeNs = Math.max(lastRetransmissionNs, ...stuckNs.map((invokedNs) => invokedNs + timeoutNs));
    return timeNs > this.#world.nowNs ? { retransmitsAtMs: Math.ceil(timeNs / 1e6) } : {};
  }

  get invariants(): CheckResult | undefined {
    return this.#invariants?.result;
  }

  diskReach(): CheckResult | undefined {
    if (!this.#spec.needs?.some((each) => each.startsWith('disk.'))) return undefined;
    const uses = [...this.#kernel.files.use.machines].flatMap(([{ id }, use]) => {
      const server = this.#servers.get(id);
      return server === undefined ? [] : [{ ...use, node: id, isNative: server.isNative }];
    });
    return diskReachResult(uses, this.#spec.target.kind === 'compose');
  }

  settle(done: () => void): void {
    if (this.#invariants === undefined) done();
    else this.#invariants.settle(done);
  }

  #startControl(): NodeProgram {
    const { targetPath, onUserError } = this.#spec;
    const machine = this.#world.addClient(CLIENT, CLIENT);
    return this.#runtime.start(this.#world.spawn(machine), {
      command: {
        script: path.join(path.dirname(targetPath), '[faultline]'),
        args: [],
        execArgv: [],
        preload: [],
      },
      isEmbedded: true,
      environment: process.env,
      cwd: process.cwd(),
      ...logOutput((text) => this.#log(CLIENT, text)),
      onUncaught: (thrown) => onUserError?.(thrown),
      onExit: ({ code, signal }) => {
        throw new BadInputError(
          'user-code-failed',
          `the target's module ended the process (${signal ?? code})`,
        );
      },
    });
  }

  #log(node: NodeId, text: string): void {
    this.#access?.onLine({ node, text });
    this.#world.observeOutput(this.#world.machine(node), text);
    this.#runtime.turns.outside(() => this.#spec.onLog({ node, timeNs: this.#world.nowNs, text }));
  }

  /** Runs the world until `task`, which runs as the control program, has settled. */
  async #asControl<T>(time: Time, task: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    let outcome: { readonly value: T } | { readonly error: unknown } | undefined;
    this.#control.later(0, () => {
      task().then(
        (value) => (outcome = { value }),
        (error: unknown) => (outcome = { error }),
      );
    });
    await time.runUntil(() => outcome !== undefined || signal?.aborted === true);
    if (outcome === undefined)
      throw new FaultlineError('interrupted', 'the run was interrupted while it waited for its nodes');
    if ('error' in outcome) throw withOwnClass(outcome.error);
    return outcome.value;
  }

  async health(time: Time): Promise<readonly NodeHealth[]> {
    const nodes = await this.#asControl(time, () => (this.#operator ?? this.supervisor!).health());
    for (const { node, problem } of nodes) {
      // The exit of a node that is down has been examined already.
      if (problem === undefined || this.#world.machine(node).process === null) continue;
      const gap = this.gaps.errorFor(node, `did not recover: it ${problem}`);
      if (gap !== undefined) throw gap;
    }
    return nodes;
  }

  async ready(time: Time, faults: Faults): Promise<void> {
    try {
      await this.#asControl(time, () => this.#start(faults), this.#spec.signal);
    } catch (error) {
      if (error instanceof HangError)
        throw new FaultlineError('start-timeout', [error.message, ...error.frames.slice(0, 1)].join(', at '));
      const isLivelock = error instanceof FaultlineError && error.code === 'livelock';
      if (isLivelock) throw new FaultlineError('start-timeout', error.message);
      if (!isNodesFault(error)) throw error;
      // The check before the run cannot see the programs that a script starts.
      const toInstall = await toInstallHere(this.#spec.target);
      if (toInstall !== undefined)
        throw new FaultlineError(error.code, withInstallAdvice(toInstall, error.message), error);
      if (error instanceof StartError) {
        const problem = this.#servers.get(error.node)?.exitProblem?.();
        error.explain(problem);
        // The program that was not found may be in the host's /tmp.
        if (problem !== undefined && this.#kernel.files.missedInTmp().length === 0) throw error;
      }
      const exited = this.#world.exits.map(({ node }) => node);
      const hint = this.#gapHint(exited.length > 0 ? exited : this.#world.nodes);
      throw hint === undefined
        ? error
        : new FaultlineError(error.code, `${error.message}; note that ${hint}`, error);
    }
  }

  /** Runs as the control program. */
  async #start(faults: Faults): Promise<void> {
    const { workload, concurrency, keyCount, resources, opTimeoutMs } = this.#spec;
    const [clock, nodeSet] = [this.#clock, this.#nodeSet];
    const target = await nodeSet.loadTarget();
    for (const node of this.#nodes) {
      Object.assign(node, { [SIMULATED_NET]: this.#control.builtin('net') });
      const events = {
        onLog: (text: string) => this.#log(node.id, text),
        onExit: (reason: string, isFailure: boolean, isFinal: boolean) => {
          if (this.supervisor!.excuseExit(node.id, reason))
            return void this.#excusedExits.add(this.#world.exits.length);
          const hint = this.#gapHint([node.id]);
          const isRestarted = this.supervisor!.onExit(node.id, reason, isFailure, isFinal);
          const isStartRetried = this.supervisor!.isStartRetried(node.id);
          this.#exitDetails.set(this.#world.exits.length, { isFailure, isRestarted, isStartRetried, hint });
          const { isFull, errors } = this.#world.machine(node.id).storage!;
          const isExpected = isFull || errors !== null || (isRestarted && !isFailure);
          const gap = isExpected ? undefined : this.gaps.errorFor(node.id, `exited: ${reason}`);
          if (gap !== undefined) throw gap;
        },
      };
      this.#servers.set(node.id, nodeSet.create(target, node, events));
    }
    this.#access = new ServerAccess({
      target,
      workload,
      nodes: this.#nodes,
      launchClient: this.#launchClient,
      isUp: (node) => this.#world.machine(node).process?.paused === false,
      loadHttpDriver: () => simulatedHttpDriver(this.#control, this.#spec.targetPath),
      tests: nodeSet.tests,
      exec: this.#exec,
      executeTests:
        declaredTests(target, workload) &&
        simTestExecutor(path.dirname(this.#spec.targetPath), this.#control, this.#launcher),
      concurrency,
      keyCount,
      resources,
      opTimeoutMs,
      effectsWaitS: this.#spec.effectsWaitS,
      readyTimeoutS: this.#spec.startTimeoutS ?? simulatedLimitS(target.readyTimeoutS),
      clock,
      exits: () =>
        this.exits
          .filter(({ isRestarted }) => !isRestarted)
          .map(({ node, reason }) => `node ${node} exited: ${reason}`),
      onLog: (_, text) => this.#log(CLIENT, text),
      onDone: () => {},
      isOutside: (node) => this.#operator?.members?.isOutside(node) ?? false,
    });
    this.#access.roles.onChange = (node, role, unseenMs) =>
      this.#spec.onRole?.(node, role, this.#world.nowNs, unseenMs);
    this.supervisor = new Supervisor({
      nodes: this.#nodes,
      clock,
      lifeCycleOf: (node) => ({
        ...nodeSet.lifeCycleOf(target, node),
        afterStart: this.#access!.afterStartOf(node),
      }),
      driverOf: (node) => {
        const plain = this.#driverOf(node, nodeSet.lifeCycleOf(target, node), clock);
        const isStarting = (): boolean => this.supervisor!.viewOf(node.id).isStarting === true;
        return nodeSet.driverOf?.(node.id, plain, isStarting) ?? plain;
      },
      onDown: (node) => this.#access!.roles.onDown(node),
      defer: (fn) => void this.#control.later(0, fn),
      onFailure: (error) =>
        this.#runtime.turns.abort(
          error instanceof FaultlineError ? error : new FaultlineError('internal', messageOf(error), error),
        ),
    });
    await this.supervisor.startAll();
    if (nodeSet.untilSettled !== undefined) await nodeSet.untilSettled(this.supervisor);
    await this.#access.setUp();
    this.#operator = this.#operatorFor(faults);
    await this.#operator?.rehearse();
    for (const { id } of this.#nodes) if (this.#world.machine(id).process !== null) this.gaps.onReady(id);
    const isSynced = syncsFirstStart(this.#spec);
    if (isSynced) this.#runtime.turns.outside(() => this.#kernel.containers.syncAll());
    this.#world.actions?.add('', { kind: 'ready', isSynced }, []);
    this.#kernel.files.use.machines.clear();
    this.stepWatcher?.clear();
  }

  /** Adds the operator's faults to the cluster's. */
  #operatorFor(faults: Faults): ServerOperator | undefined {
    const { turns } = this.#runtime;
    const operator = ServerOperator.of(this.#spec, this.#access!, {
      supervisor: this.supervisor!,
      versions: this.versions,
      clock: this.#clock,
      withProcesses: (act) => turns.outside(() => act(faults.process!)),
      eventually: (task) => (done) =>
        this.#control.later(0, () => void task().then((value) => turns.outside(() => done(value)))),
      onLog: (text) => this.#log(CLIENT, text),
      onWork: (work) => this.stalls?.onWork(work),
    });
    Object.assign(faults, operator?.faults);
    return operator;
  }

  #driverOf(node: ServerNode, { port, startTimeoutS }: LifeCycle, clock: ControlClock): NodeDriver {
    const { id } = node;
    const machine = this.#world.machine(id);
    const isOpen = (): boolean => port === undefined || this.#kernel.network.isListening(machine, port);
    const start = async (): Promise<void> => {
      const deadlineMs = clock.monotonicMs() + startTimeoutS * 1000;
      const exitCount = this.#world.exits.length;
      if (machine.process === null) this.#runtime.turns.outside(() => this.#servers.get(id)!.boot());
      while (!isOpen()) {
        if (machine.process === null) {
          const index = this.#world.exits.findIndex((each, i) => i >= exitCount && each.node === id);
          const reason = this.#world.exits[index]?.reason ?? 'killed';
          const isClean = this.#exitDetails.get(index)?.isFailure === false;
          const hint = isClean ? CLEAN_EXIT_HINT : '';
          const predicate = `exited before it opened port ${port}: ${reason}${hint}`;
          throw new StartError('node-died', id, predicate);
        }
        if (clock.monotonicMs() >= deadlineMs) {
          const predicate = `did not open port ${port} on ${node.host} within ${startTimeoutS} s (startTimeoutS)`;
          throw new StartError('start-timeout', id, [predicate, ...this.lastWords()].join('; '));
        }
        await sleep(PORT_POLL_MS, clock);
      }
      this.gaps.onStarted(id);
    };
    return {
      state: () => (machine.process === null ? 'down' : machine.process.paused ? 'paused' : 'up'),
      start,
      isListening: isOpen,
      lastLines: () => this.#access!.lastLines([node]),
    };
  }

  boot(node: NodeId): void {
    this.supervisor!.start([node]);
  }

  stop(node: NodeId, request: { signal: string; graceMs: number }, done: (stop: NodeStop) => void): void {
    this.supervisor!.onKill(node);
    this.#stops.stop(node, this.#servers.get(node)!, request, done);
  }

  serverOf(node: NodeId): SimNode | undefined {
    return this.#servers.get(node);
  }

  roleOf(id: NodeId): string {
    return this.#access?.roleOf({ id, state: 'up', role: 'unknown' }) ?? 'unknown';
  }

  client(process: number, node: NodeId): Client {
    const client = this.#access!.client(`c${process}`, node);
    const { turns } = this.#runtime;
    let isClosed = false;
    return {
      invoke: (op, done) => {
        this.#inFlight.set(process, this.#world.nowNs);
        this.#control.later(0, () => {
          this.#world.actions?.operations.enterClient(process);
          client.invoke(op, (completion) => {
            if (isClosed) return;
            this.#inFlight.delete(process);
            this.#invariants?.onCompletion(`c${process}`, op, completion);
            turns.outside(() => done(completion));
          });
        });
      },
      // The client may ignore its signal, and share its connections with others, as `fetch` does.
      disconnect: () => {
        const [own, peer] = [this.#world.machine(CLIENT), client.servingNode ?? node];
        const server = this.#world.machine(this.#servers.has(peer) ? peer : node);
        this.#kernel.network.stackOf(own).disconnect(server, this.#inFlight.get(process)!);
      },
      shownExchanges: (value) => client.shownExchanges?.(value),
      get servingNode() {
        return client.servingNode;
      },
      close: () => {
        isClosed = true;
        this.#inFlight.delete(process);
        this.#control.later(0, () => void client.close());
      },
    };
  }

  lastWords(): readonly string[] {
    return this.#access?.lastWords() ?? [];
  }

  codeCoverage(): readonly FileCoverage[] {
    return this.#runtime.coverage.files;
  }

  callSites(): readonly SiteUse[] | undefined {
    const isNative = [...this.#servers.values()].some((server) => server.isNative);
    if (!isNative || !hasNativeServers(serverTarget(this.#spec.target))) return undefined;
    return this.stalls?.uses ?? [];
  }

  nativeFiles(): readonly string[] {
    return [...this.#nodeSet.nativeFiles, ...this.#launcher.nativeFiles];
  }

  hostLookups(): readonly HostLookup[] {
    return this.#kernel.hostInputs.lookups;
  }

  close(): void {
    this.#kernel.close();
  }
}

function clockOf(program: NodeProgram): ControlClock {
  const { setTimeout, clearTimeout } = program.builtin<typeof Timers>('timers');
  return {
    monotonicMs: () => program.uptimeMs(),
    wallMs: () => Math.floor(program.wallMs()),
    after(delayMs, fn) {
      const timer = setTimeout(fn, delayMs);
      return () => clearTimeout(timer);
    },
  };
}
