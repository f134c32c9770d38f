/**
 * Stops a simulated run at a moment, to copy its disks, run a command or hand it to a debugger. A replay is
 * cheap and exact, so earlier ones find the moment and the statement, and bad input is rejected before anyone
 * attaches.
 */
import inspector from 'node:inspector';
import { BadInputError } from '../core/errors.ts';
import type { DiskEntry, Inspection } from '../core/inspection.ts';
import type { NodeId } from '../core/node.ts';
import type { CommandEnd, NodeCommand, NodeCommands } from '../core/node-command.ts';
import type { Plan } from '../core/plan.ts';
import type { ProgramAction } from '../core/program-action.ts';
import type { Scenario } from '../core/scenario.ts';
import type { Turn } from '../core/turn.ts';
import { assemble } from '../run/assemble.ts';
import { isOptIn } from '../run/capabilities.ts';
import { type RunOutcome, run } from '../run.ts';
import { compiledForStepping } from '../runtimes/node/loader/compile.ts';
import type { Context } from './context.ts';
import { Breakpoints, type Statement } from './debug/breakpoints.ts';
import { checkCommands, execAt } from './debug/exec.ts';
import { hooksFor, type Moment, type MomentListener, type MomentQuery, momentOf } from './debug/moment.ts';

/** The inspector has no authentication, and lets any client run arbitrary code. */
const LOOPBACK = '127.0.0.1';

export interface DebugRequest extends MomentQuery {
  readonly scenario: Scenario;
  readonly plan: Plan;
  /** Default: all. */
  readonly node?: NodeId | undefined;
  /** A debugger is to attach, so one of the nodes must run JavaScript. */
  readonly needsSource?: boolean;
  /** A command is to run on the node. */
  readonly needsCommands?: boolean;
  /** Receives the first replay, before the moment is looked up in it. It may throw to reject the replay. */
  onReplay?(outcome: RunOutcome): void;
}

/** The first statement of the user's code that belongs to the moment. */
export interface Stop extends Statement {
  readonly turn: Turn;
}

const runForStepping: typeof run = (request) => compiledForStepping(() => run(request));

export class DebuggedRun {
  readonly moment: Moment;
  /** Of the first replay. */
  readonly outcome: RunOutcome;
  readonly #request: DebugRequest;
  readonly #nodes: readonly NodeId[];
  readonly #context: Context;

  static async of(request: DebugRequest, context: Context): Promise<DebuggedRun> {
    const { scenario, plan, node } = request;
    const { target, deployment, workload, nodes } = await assemble(scenario, context.catalog);
    if (deployment.deterministic !== true) {
      const message = `only a simulated run can be stopped, and this one ran on ${scenario.on}; test it with --on sim`;
      throw new BadInputError('bad-option', message);
    }
    if (node !== undefined && !nodes.includes(node))
      throw new BadInputError('bad-option', `the run has no node "${node}", only ${nodes.join(', ')}`);
    // An inspector that Node's flags have opened would pause the earlier replays, and hide their hangs.
    if (inspector.url() !== undefined) inspector.close();
    const native = new Set<NodeId>();
    const onAction = (action: ProgramAction) => void (action.kind === 'native' && native.add(action.node));
    // Recording actions slows a replay down.
    const mayBeNative =
      request.needsSource === true && isOptIn({ target: target.plugin, deployment, workload: workload.name });
    let commands: NodeCommands | undefined;
    const outcome = await runForStepping({
      scenario,
      plan,
      catalog: context.catalog,
      ...(mayBeNative && { observers: { onAction } }),
      onCluster({ inspection }) {
        commands = inspection?.commands;
      },
    });
    if (request.needsCommands === true) checkCommands(commands, scenario);
    request.onReplay?.(outcome);
    const chosen = node === undefined ? nodes : [node];
    if (chosen.every((each) => native.has(each))) {
      const message =
        `no debugger can attach to a native program (${chosen.join(', ')}); ` +
        'use --disk DIR for its files, or set FAULTLINE_SYSCALL_LOG=FILE in a replay for its system calls';
      throw new BadInputError('bad-option', message);
    }
    return new DebuggedRun(request, chosen, outcome, context);
  }

  private constructor(
    request: DebugRequest,
    nodes: readonly NodeId[],
    outcome: RunOutcome,
    context: Context,
  ) {
    this.moment = momentOf(request, outcome);
    this.outcome = outcome;
    this.#request = request;
    this.#nodes = nodes;
    this.#context = context;
  }

  async disks(): Promise<ReadonlyMap<NodeId, readonly DiskEntry[]>> {
    const disks = new Map<NodeId, readonly DiskEntry[]>();
    const done = new AbortController();
    const onMoment: MomentListener['onMoment'] = (inspection) => {
      for (const node of this.#nodes) disks.set(node, inspection.diskOf(node));
      done.abort();
    };
    await this.#replay({ onMoment, onTurn() {} }, done.signal);
    return disks;
  }

  exec(command: NodeCommand): Promise<CommandEnd> {
    const { scenario, plan } = this.#request;
    const { catalog } = this.#context;
    return execAt(this.moment, command, (hooks) => runForStepping({ scenario, plan, catalog, ...hooks }));
  }

  /** Undefined if none of the user's code runs for the moment. */
  async findStop(): Promise<Stop | undefined> {
    let stop: Stop | undefined;
    let current: Turn | null = null;
    let isSet = false;
    let inspection: Inspection;
    const done = new AbortController();
    const breakpoints = new Breakpoints();
    const onReach = (statement: Statement): void => {
      if (current === null) return;
      stop ??= { ...statement, turn: current };
      breakpoints.setActive(false);
    };
    const onTurn = (turn: Turn | null): void => {
      if (stop !== undefined) done.abort();
      const wasActive = current !== null;
      current = stop === undefined && turn !== null && this.#nodes.includes(turn.on) ? turn : null;
      if (current !== null && !isSet) {
        inspection.unwatched(() => breakpoints.watch(breakpoints.userStatements(), onReach));
        isSet = true;
      }
      if (wasActive !== (current !== null)) breakpoints.setActive(current !== null);
    };
    const onMoment = (given: Inspection): void => {
      inspection = given;
    };
    await this.#replay({ onMoment, onTurn }, done.signal).finally(() => breakpoints.close());
    return stop;
  }

  /** Waits for a debugger, and replays to the end with a pause at `stop`, or else at the moment itself. */
  async attach(stop: Stop | undefined, port: number): Promise<RunOutcome> {
    // In one call: the request to start would be lost if it arrived before the wait.
    inspector.open(port, LOOPBACK, true);
    if (inspector.url() === undefined)
      throw new BadInputError('bad-option', `cannot listen on ${LOOPBACK}:${port}; choose another --port`);
    const breakpoints = new Breakpoints();
    try {
      return await this.#replay({
        onMoment: () => stop === undefined && pauseAt(this.moment),
        onTurn: (turn) =>
          stop !== undefined && turn?.number === stop.turn.number && breakpoints.pauseAt(stop),
      });
    } finally {
      breakpoints.close();
      inspector.close();
    }
  }

  async #replay(listener: MomentListener, signal?: AbortSignal): Promise<RunOutcome> {
    const { scenario, plan } = this.#request;
    const { finish, ...hooks } = hooksFor(this.moment, listener);
    const outcome = await runForStepping({
      scenario,
      plan,
      catalog: this.#context.catalog,
      ...hooks,
      ...(signal && { signal }),
    });
    finish();
    return outcome;
  }
}

function pauseAt(_moment: Moment): void {
  // biome-ignore lint/suspicious/noDebugger: none of your code runs now; set a breakpoint and resume
  debugger;
}
