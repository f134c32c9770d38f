/** What a run writes down as it happens: the history, the log lines that checks need, outages and leaders. */
import type { EnvironmentMask } from '../clients/environment-mask.ts';
import { mayBeAssertionLine } from '../core/assertion.ts';
import type { LogLine } from '../core/cluster.ts';
import { LeadershipLog } from '../core/failover/leadership.ts';
import { type FaultRecord, faultsOf } from '../core/faults/faults.ts';
import { declaredAccesses } from '../core/history/access.ts';
import { History, type NewOp } from '../core/history/history.ts';
import type { MessageEvent } from '../core/message-event.ts';
import { OutageLog } from '../core/outage.ts';
import { type Scenario, withFirstRecovery } from '../core/scenario.ts';
import { TEST_COMMANDS } from '../core/test-command.ts';
import { Activity } from './adaptive/activity.ts';
import type { Parts } from './assemble.ts';
import { FaultPacing } from './fault-pacing.ts';

/** Records a run as it happens. */
export interface Recorder {
  readonly dir: string;
  op(op: NewOp & { index: number }): void;
  log(line: LogLine): void;
  message?(event: MessageEvent): void;
  /** The run starts again with this scenario, so what has been recorded is void. */
  restart?(scenario: Scenario): void;
}

export interface JournalSetup {
  readonly scenario: Scenario;
  readonly parts: Parts;
  readonly mask: EnvironmentMask;
  readonly recorder: Recorder | undefined;
  /** Sees each operation after the recorder. */
  readonly onOp?: ((op: NewOp) => void) | undefined;
}

export class Journal {
  readonly history = new History();
  /** Every line if a checker reads logs, and otherwise only those that may be assertions. */
  readonly logs: LogLine[] = [];
  readonly outages = new OutageLog();
  /** From the roles that the deployment observes, and from the role events in the logs. */
  readonly observedLeaders = new LeadershipLog();
  readonly loggedLeaders = new LeadershipLog();
  /** Set if the load and the faults adapt to the system. It also needs the lines that the start logs. */
  readonly activity: Activity | undefined;
  /** Set for a real run. A test command may run for long, which is no outage, so its run has none. */
  readonly pacing: FaultPacing | undefined;
  logLineCount = 0;
  /** The number of simulated events until the first operation succeeded. */
  bootEvents: number | undefined;
  readonly #setup: JournalSetup;
  readonly #retainsLogs: boolean;

  /** `paced` is the scenario, if its load adapts to the system. */
  constructor(setup: JournalSetup, paced: Scenario | undefined) {
    const { workload, checkers, nodes } = setup.parts;
    this.#setup = setup;
    this.#retainsLogs = checkers.some(({ readsLogs }) => readsLogs);
    this.history.accesses = declaredAccesses(workload.operations);
    this.history.notation = workload.notation;
    this.activity = paced && new Activity(this.history, paced.clientNodes ?? nodes, paced.concurrency);
    const isPaced = !setup.parts.deployment.deterministic && workload.name !== TEST_COMMANDS;
    this.pacing = isPaced ? this.#faultPacing(setup) : undefined;
  }

  #faultPacing({ scenario, parts }: JournalSetup): FaultPacing {
    const { clientNodes = parts.nodes, concurrency, recoveryS } = withFirstRecovery(scenario);
    return new FaultPacing({
      service: this.activity ?? new Activity(this.history, clientNodes, concurrency),
      recoveryNs: recoveryS * 1e9,
      layout: parts.layout,
      faults: () => this.faults(),
    });
  }

  faults(): FaultRecord[] {
    return faultsOf(this.history, this.#setup.parts.nemeses);
  }

  addLog(line: LogLine): void {
    const { recorder, mask } = this.#setup;
    this.logLineCount++;
    this.activity?.onLog(line);
    this.loggedLeaders.addLine(line);
    if (this.#retainsLogs || mayBeAssertionLine(line.text)) this.logs.push(line);
    recorder?.log({ ...line, text: mask.text(line.text) });
  }

  /** Masks and appends an operation, and returns its index. `observe` sees it before the recorder does. */
  addOp(op: NewOp & { index?: number }, observe: (op: NewOp) => void): number {
    const { recorder, mask, parts } = this.#setup;
    if (op.exchanges !== undefined) Object.assign(op, { exchanges: mask.excerpts(op.exchanges) });
    // An error may quote the server's response.
    if (op.message !== undefined) Object.assign(op, { message: mask.excerpts(op.message) });
    // A fault that fails may quote the log of a node, and a test command that fails has its output.
    const mayQuote = op.process === 'nemesis' || parts.workload.name === TEST_COMMANDS;
    const masked = mayQuote && op.type !== 'invoke' ? mask.messages(op) : op;
    const index = this.history.append(masked);
    observe(op);
    op.index = index;
    masked.index = index;
    recorder?.op(masked as NewOp & { index: number });
    this.#setup.onOp?.(op);
    return index;
  }
}
