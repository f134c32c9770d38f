/** The input of a report renderer. A renderer returns text and writes no file. */
import type { LogLine } from '../core/cluster.ts';
import type { LeaderPeriod } from '../core/failover/leadership.ts';
import type { History } from '../core/history/history.ts';
import type { MaybePromise } from '../core/maybe-promise.ts';
import type { RunResult } from '../core/verdict/run-result.ts';
import type { Copies } from './copies.ts';
import type { RunSteps } from './steps.ts';

/** A checked run with everything that was recorded. */
export interface ReportInput {
  readonly result: RunResult;
  readonly history: History;
  /** Node logs, in time order. */
  readonly logs: readonly LogLine[];
  /** The run directory, for the commands that the report suggests. */
  readonly dir?: string;
  /** What the check of the client has learned of the target's resources, as YAML. */
  readonly resourcesYaml?: string;
  /** Set if the history was read from a file; the scenario is then a placeholder. */
  readonly source?: HistorySource;
  /** Set if `explain` has been run, or if a real run has recorded its calls. */
  readonly cause?: Cause;
  /** The run that `cause` describes, if that is not this one. */
  readonly explained?: ExplainedRun;
  /** What this run's own history, faults and logs say about its most severe anomaly. */
  readonly conclusion?: readonly string[];
  /** The messages around the first anomaly, if the run has recorded them. */
  readonly messages?: LamportDiagram;
  /** Set if a suite has stored the run, and the report is written into the run's directory. */
  readonly suite?: SuiteLinks;
}

/** The place of a run in its suite. Each `href` is relative to the run's directory. */
export interface SuiteLinks {
  readonly name: string;
  readonly startedAt: string;
  readonly href: string;
  /** Which of several failures the run shows, from 1. */
  readonly position?: { readonly number: number; readonly count: number };
  readonly next?: { readonly title: string; readonly href: string };
}

/** What a report needs of the shrunk run, or of a failing rerun. */
export type ExplainedRun = Pick<ReportInput, 'history' | 'logs'> &
  Pick<RunResult, 'faults' | 'results' | 'outages'> & {
    readonly leaderships?: readonly LeaderPeriod[] | undefined;
    /** The number of its nodes, if the run before shrinking may have had more. */
    readonly shrunkNodeCount?: number | undefined;
  };

/** What `explain` found. */
export interface Cause {
  /** What happened. The last sentence says what the clients saw. Missing in runs of older releases. */
  readonly conclusion?: readonly string[];
  /**
   * The stage at which the failure began, and how that stage went wrong. See
   * docs/reference/conclusions.md#causes-of-a-service.
   */
  readonly diagnosis?: { readonly stage: string; readonly defect: string };
  /** Where the copies of the value were that the anomaly is about, if an experiment could follow it. */
  readonly copies?: Copies;
  /** The cause in the run before shrinking, if the shrunk run does not show that cause. */
  readonly originalConclusion?: readonly string[];
  /** For a real run: the directory of a simulated run with the same anomaly, relative to its own. */
  readonly simulatedRun?: string;
  /** For a real run: the conclusion of that simulated run. */
  readonly simulatedConclusion?: readonly string[];
  /** For a real run: the copies in that simulated run. */
  readonly simulatedCopies?: Copies;
  /** Those two describe the simulated run after shrinking, which differs from its stored history. */
  readonly isSimulatedShrunk?: true;
  /** The run itself has recorded this cause, and `explain` has not been run. */
  readonly isPreliminary?: true;
  /** The cause describes a replay of the run up to its anomaly, and no shrunk run. */
  readonly isUnshrunk?: true;
  /** The `extent` of the anomaly in the run that the conclusion describes. */
  readonly extent?: string;
  /** The size of the shrunk run. */
  readonly summary: string;
  /** If the shrink was cut off: `summary` without the reason, for later commands to print. */
  readonly laterSummary?: string;
  /** Null if no assertion or invariant was violated, and no node crashed. */
  readonly firstViolation?: FirstViolation | null;
  /** The command that runs the shrunk run or schedule. */
  readonly reproduce?: string;
  /** What the failure needs, and when it became likely. */
  readonly findings: readonly string[];
  /** How many of the continuations from each time fail. */
  readonly curve: readonly { readonly atMs: number; readonly failing: number; readonly futures: number }[];
  /** The steepest rise of the curve; null if no rise is significant. */
  readonly decided?: { readonly fromMs: number; readonly toMs: number } | null;
  readonly story: LamportDiagram;
  /** The message of the shrunk run's anomaly. */
  readonly anomaly?: string;
  /** The `advice` of the shrunk run's anomaly. */
  readonly advice?: readonly string[];
  /**
   * What the programs did in the shrunk run, or the calls that a real run has recorded. A real run adds
   * `limits`, a list of sentences.
   */
  readonly steps?: RunSteps;
  /** The nearest passing run; null if none was found, omitted if none was searched for. */
  readonly twin?: PassingRunDiagram | null;
  /**
   * Up to three functions, the most likely first; omitted if none were searched for. See
   * docs/reference/explain.md#suspect-functions.
   */
  readonly suspects?: readonly Suspect[];
  /** How many runs and patches the suspects rest on, or why there is no suspect. */
  readonly basis?: string;
}

/** The earliest violation inside the system. */
export interface FirstViolation {
  /** `assertion`, `invariant` or `crash`. */
  readonly kind: string;
  /** The type, message and steps of its anomaly. */
  readonly type: string;
  readonly message: string;
  readonly steps: readonly string[];
  readonly atMs: number;
  /** The parts of an invariant's message. Explanations of earlier releases lack them. */
  readonly invariant?: { readonly text: string; readonly time: string; readonly nodes: readonly string[] };
}

/** A suspect function of the target. */
export interface Suspect {
  readonly name: string;
  /** File and line. */
  readonly place: string;
  /** The evidence against it. */
  readonly evidence: string;
  /** Its lines, if the source is available. Of a very long function, those around the patched line. */
  readonly source: readonly string[];
  /** The number of the first line of `source`. Explanations of releases up to 0.4.0 lack it. */
  readonly firstLine?: number;
}

/** A passing run, from where it diverges from the failing one. */
export interface PassingRunDiagram {
  /** When it diverges from the failing run. */
  readonly partsMs: number;
  /** What was changed, and which operations have different outcomes. */
  readonly sentences: readonly string[];
  readonly rows: readonly DiagramRow[];
}

/** The shrunk run as a Lamport diagram: lanes side by side, time from top to bottom. */
export interface LamportDiagram {
  /** Clients, then nodes. */
  readonly lanes: readonly string[];
  /** The number of earlier rows that were omitted: at the `steps` level, and at any level. */
  readonly leftOut: number;
  readonly leftOutOfAll?: number;
  /** In time order. */
  readonly rows: readonly DiagramRow[];
}

/**
 * The zoom level at which a row appears. `outline`: operations, faults, crashes and starts. `steps`: also
 * decisive messages and log lines. `all`: every message between nodes, and every sync.
 */
export type Detail = 'outline' | 'steps' | 'all';

/** One event; times are milliseconds since the start of the run. */
export interface DiagramRow {
  readonly kind: 'operation' | 'result' | 'fault' | 'crash' | 'start' | 'sync' | 'message' | 'said';
  /** Default: `outline`. */
  readonly detail?: Detail;
  readonly atMs: number;
  /** Where it happened. A message goes from the first to the second. */
  readonly lanes: readonly string[];
  readonly text: string;
  /** The operation is part of the anomaly. */
  readonly isWitness?: true;
  /** A log line that evidence ties to the anomaly. The console shows it even in a long timeline. */
  readonly isKey?: true;
  /** When the message was delivered; omitted if that is unknown. */
  readonly arrivesMs?: number;
  /** For a result: the node that served the operation. */
  readonly node?: string;
  /** For a result: the outcome is unknown, so the node may not have responded. */
  readonly isIndeterminate?: true;
  /** The message was lost, or blocked by a fault. */
  readonly isStopped?: true;
  /** The nodes that are under a fault from here on, and those that are down. */
  readonly hit?: readonly string[];
  readonly down?: readonly string[];
}

/** @deprecated Use `LamportDiagram`. */
export type Story = LamportDiagram;
/** @deprecated Use `DiagramRow`. */
export type StoryRow = DiagramRow;
/** @deprecated Use `PassingRunDiagram`. */
export type TwinStory = PassingRunDiagram;
/** @deprecated Use `Suspect`. */
export type SuspectStory = Suspect;

/** The origin of a history that was read from a file. */
export interface HistorySource {
  readonly file: string;
  /** What was assumed when it was read, and how its checkers were chosen. */
  readonly notes: readonly string[];
}

/** A chart as SVG and PNG. */
export interface ChartFile {
  /** Without an extension: `latency-read`. */
  readonly name: string;
  readonly svg: string;
  readonly png: Uint8Array;
}

/** The default export of a file in `reports/`. */
export interface ReportPlugin {
  readonly name: string;
  readonly summary: string;
  /** The file name in the run directory, such as `report.html`. */
  readonly fileName: string;
  render(input: ReportInput): MaybePromise<string>;
  /** What broke, in the few words with which the report starts; null if it shows no anomaly. */
  headline?(input: ReportInput): MaybePromise<string | null>;
  /** The charts as separate files. */
  charts?(input: ReportInput): MaybePromise<readonly ChartFile[]>;
}
