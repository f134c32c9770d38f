/**
 * One run: assemble the parts, start the cluster, drive clients and nemeses, heal, stop, check. It is the
 * same for simulated and real deployments, and for a replayed plan.
 */

import { bundleWhole } from './catalog/module.ts';
import { Catalog } from './catalog.ts';
import { mayBeAssertionLine } from './core/assertion.ts';
import type { Cluster, LogLine } from './core/cluster.ts';
import { FaultlineError } from './core/errors.ts';
import { type FaultRecord, faultsOf } from './core/faults.ts';
import { HangError } from './core/hang-error.ts';
import { History, type NewOp } from './core/history.ts';
import { Interpreter } from './core/interpreter.ts';
import type { MessageEvent } from './core/message-event.ts';
import type { NodeEvent } from './core/node-event.ts';
import { NodeFailure } from './core/node-failure.ts';
import type { Plan } from './core/plan.ts';
import { planGenerator } from './core/plan.ts';
import type { Counts } from './core/run-result.ts';
import { loadMsOf, type Scenario } from './core/scenario.ts';
import type { SentMessage } from './core/sent-message.ts';
import { scenarioSettings } from './core/setting.ts';
import type { StateInvariants } from './core/state-invariant.ts';
import type { Turn } from './core/turn.ts';
import { isServerTarget } from './env/server-target.ts';
import { type Analysis, analyze } from './run/analysis.ts';
import { assemble, type Parts } from './run/assemble.ts';
import { withAssertions, withClientAssertions } from './run/assertions.ts';
import { withHang } from './run/hang.ts';
import { nodeFailed } from './run/node-failure.ts';
import { scheduleOf } from './run/schedule.ts';
import { idleTriggers } from './run/triggered-faults.ts';
import { UserErrors } from './run/user-errors.ts';

/** Records a run as it happens. */
export interface Recorder {
  readonly dir: string;
  op(op: NewOp & { index: number }): void;
  log(line: LogLine): void;
  message?(event: MessageEvent): void;
}

export interface RunRequest {
  readonly scenario: Scenario;
  readonly catalog?: Catalog;
  /** Operations to perform, in place of the generators. */
  readonly plan?: Plan;
  readonly recorder?: Recorder;
  /** Set if only this checker's result matters, which may save the wait for liveness invariants. */
  readonly soughtChecker?: string;
  /** Retain each trace entry, to compare two runs. */
  readonly recordTrace?: boolean;
  /** Ends the run early; it is still healed and checked. */
  readonly signal?: AbortSignal;
  /** Reports slow steps before the workload starts. */
  onPhase?(doing: string): void;
  /** Called for each message between nodes; simulated runs only. */
  readonly onSend?: (sent: SentMessage) => void;
  /** Called before each turn, and with null after it; simulated runs only. */
  readonly onTurn?: (turn: Turn | null) => void;
  /** Replaces the target's state invariants, if it has any; simulated runs only. */
  readonly wrapInvariants?: (invariants: StateInvariants<unknown>) => StateInvariants<unknown>;
  /** Called for starts, crashes and syncs; simulated runs only. */
  readonly onNodeEvent?: (event: NodeEvent) => void;
  /** Called once when the workload starts. */
  onBegin?(progress: Progress): void;
}

/** A live view of a run. */
export interface Progress {
  nowNs(): number;
  counts(): Counts;
  activeFaults(): readonly FaultRecord[];
}

export interface RunOutcome extends Analysis {
  readonly history: History;
  readonly trace: Cluster['trace'];
  readonly durationMs: number;
}

export async function run(request: RunRequest): Promise<RunOutcome> {
  const parts = await assemble(request.scenario, request.catalog ?? new Catalog());
  const userErrors = new UserErrors(parts.hasUserCode);
  return userErrors.watch(() => runAssembled(request, parts, userErrors));
}

async function runAssembled(request: RunRequest, parts: Parts, userErrors: UserErrors): Promise<RunOutcome> {
  const history = new History();
  const logs = parts.checkers.some((checker) => checker.readsLogs) ? ([] as LogLine[]) : undefined;
  const assertionLines: LogLine[] = [];
  const onLog = (line: LogLine): void => {
    logs?.push(line);
    if (mayBeAssertionLine(line.text)) assertionLines.push(line);
    request.recorder?.log(line);
  };
  const cluster = await startCluster(request, parts, onLog, userErrors);
  const asClient = <T>(fn: () => T): T =>
    isServerTarget(parts.target.plugin) ? withClientAssertions(cluster.time, onLog, fn) : fn();
  try {
    const notReady = await asClient(() => getReady(cluster, parts));
    const stage = { request, parts, cluster, history, userErrors };
    let abort = notReady === undefined ? await asClient(() => drive(stage)) : undefined;
    const durationMs = cluster.time.nowNs() / 1e6;
    if (abort === undefined && mustSettle(stage)) abort = await settle(cluster);
    // Checking may take a while, and does not need the cluster.
    await cluster.close();
    const interrupted = request.signal?.aborted ?? false;
    const evidence = {
      history,
      nemeses: parts.nemeses,
      exits: cluster.exits,
      invariants: cluster.invariants,
      ...(cluster.triggers && { idleTriggers: idleTriggers(request.scenario.triggers!, history) }),
      interrupted,
      ...(notReady === undefined ? {} : { notReady }),
      lastWords: cluster.lastWords?.() ?? [],
      isExternal: isServerTarget(parts.target.plugin),
      ...(logs === undefined ? {} : { logs }),
    };
    const livelock = abort?.code === 'livelock' ? { livelock: abort.message } : {};
    const checked = analyze({ ...evidence, ...livelock }, [...parts.checkers, ...(cluster.checkers ?? [])]);
    const analysis = abort instanceof HangError ? withHang(checked, abort) : checked;
    const source = { history, logs: assertionLines, catalog: request.catalog ?? new Catalog() };
    const asserted = await withAssertions(analysis, source);
    return { ...(await userErrors.applyTo(asserted)), history, trace: cluster.trace, durationMs };
  } catch (error) {
    if (!(error instanceof NodeFailure)) throw error;
    const durationMs = (error.anomaly.atNs ?? 0) / 1e6;
    return { ...nodeFailed(error, history, parts.nemeses), history, trace: cluster.trace, durationMs };
  } finally {
    await cluster.close();
  }
}

/**
 * An external server that does not start gives an unknown verdict: this resolves to the reason. For an `Env`
 * program it is an error.
 */
async function getReady(cluster: Cluster, { target }: Parts): Promise<string | undefined> {
  try {
    await cluster.ready();
    return undefined;
  } catch (error) {
    const isItsDoing =
      error instanceof FaultlineError &&
      ['node-died', 'start-timeout', 'nondeterminism'].includes(error.code);
    if (isServerTarget(target.plugin) && isItsDoing) return error.message;
    throw error;
  }
}

async function startCluster(
  request: RunRequest,
  parts: Parts,
  onLog: Recorder['log'],
  userErrors: UserErrors,
): Promise<Cluster> {
  const { scenario, recorder } = request;
  return parts.deployment.start({
    target: parts.target.plugin,
    targetPath: parts.target.file,
    bundle: bundleWhole,
    ...(parts.bug === null ? {} : { bug: parts.bug.plugin, bugPath: parts.bug.file }),
    settings: scenarioSettings(parts.target.plugin.settings, scenario.settings),
    workload: parts.workload.name,
    nodes: parts.nodes,
    ...(scenario.hosts === undefined ? {} : { hosts: scenario.hosts }),
    concurrency: scenario.concurrency,
    seed: scenario.seed,
    forks: scenario.forks,
    whatIf: scenario.whatIf,
    // A plan already contains the faults that the triggers injected.
    ...(scenario.triggers !== undefined &&
      request.plan === undefined && {
        triggers: {
          patterns: scenario.triggers,
          intervalMs: scenario.nemesisIntervalS * 1000,
          eligibleNodes: parts.eligibleNodes,
        },
      }),
    onSend: request.onSend,
    onTurn: request.onTurn,
    wrapInvariants: request.wrapInvariants,
    onNodeEvent: request.onNodeEvent,
    needs: [...new Set(parts.nemeses.flatMap((nemesis) => nemesis.needs))],
    hasSelectedNodes: parts.eligibleNodes !== null,
    loadMs: loadMsOf(scenario),
    recordTrace: request.recordTrace ?? false,
    runDir: recorder?.dir ?? '',
    onLog,
    onUserError: (thrown) => userErrors.recordUncaught(thrown),
    onMessage: recorder?.message?.bind(recorder),
    onPhase: (doing) => request.onPhase?.(doing),
  });
}

interface Stage {
  readonly request: RunRequest;
  readonly parts: Parts;
  readonly cluster: Cluster;
  readonly history: History;
  readonly userErrors: UserErrors;
}

/** Runs load and faults to their end, then heals. Returns the livelock or hang that ended them early. */
async function drive({
  request,
  parts,
  cluster,
  history,
  userErrors,
}: Stage): Promise<FaultlineError | undefined> {
  const { scenario, plan, recorder } = request;
  const { triggers } = cluster;
  const counts = { ok: 0, fail: 0, info: 0 };
  const interpreter = new Interpreter({
    generator: plan === undefined ? scheduleOf(scenario, parts, { history, triggers }) : planGenerator(plan),
    concurrency: scenario.concurrency,
    cluster,
    nemeses: parts.nemeses,
    eligibleNodes: parts.eligibleNodes,
    seed: scenario.seed,
    forks: scenario.forks,
    opTimeoutMs: scenario.opTimeoutS * 1000,
    record(op) {
      const index = history.append(op);
      if (op.process !== 'nemesis' && op.type !== 'invoke') counts[op.type]++;
      cluster.observe?.(op);
      op.index = index;
      recorder?.op(op);
      return index;
    },
  });
  if (triggers !== undefined) triggers.onFire = () => interpreter.poll();
  request.onBegin?.({
    nowNs: () => cluster.time.nowNs(),
    counts: () => counts,
    activeFaults: () => faultsOf(history, parts.nemeses).filter((fault) => fault.untilMs === null),
  });
  const stop = () => interpreter.stop();
  request.signal?.addEventListener('abort', stop);
  try {
    if (request.signal?.aborted) stop();
    interpreter.start();
    await cluster.time.runUntil(() => interpreter.finished);
    return undefined;
  } catch (error) {
    if (isStandstill(error)) return error;
    if (error instanceof NodeFailure) stop();
    else if (userErrors.accept(error)) return undefined;
    throw error;
  } finally {
    request.signal?.removeEventListener('abort', stop);
    await cluster.heal();
  }
}

/** Settling adds nothing to the history, and after a violation it would show only the consequences. */
function mustSettle({ request, parts, cluster }: Stage): boolean {
  const isDecided = parts.checkers.some(
    ({ name, readsLogs }) => name === request.soughtChecker && !readsLogs,
  );
  return !isDecided && !request.signal?.aborted && cluster.invariants?.valid === true;
}

async function settle(cluster: Cluster): Promise<FaultlineError | undefined> {
  try {
    await cluster.settle?.();
    return undefined;
  } catch (error) {
    if (isStandstill(error)) return error;
    throw error;
  }
}

function isStandstill(error: unknown): error is FaultlineError {
  return error instanceof HangError || (error instanceof FaultlineError && error.code === 'livelock');
}
