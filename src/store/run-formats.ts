/**
 * Schemas of the files in a run directory (docs/reference/formats.md). Unknown fields are allowed and kept,
 * so that adding a field needs no new format version.
 */

import * as v from 'valibot';
import { FINGERPRINT_ENTRIES_MAX } from '../core/fingerprint.ts';
import type { Accesses } from '../core/history/access.ts';
import {
  BACKLOG_MAX,
  OP_LIMIT_RANGE,
  type Range,
  RECOVERY_BOUND_RANGE,
  SCENARIO_RANGES,
  START_TIMEOUT_RANGE,
  VARIANTS_MAX,
  WRITES_PER_KEY_MAX,
} from '../core/limits.ts';
import type { Plan } from '../core/plan.ts';
import { FAMILIES, type Reproduction } from '../core/reproduction.ts';
import { type Scenario, TRANSFER_FORMS } from '../core/scenario.ts';
import { finiteNumber, inRange, integerFrom, text } from '../core/schema.ts';
import type { RunResult } from '../core/verdict/run-result.ts';
import { KEY_DISTRIBUTIONS } from '../core/workload.ts';
import type { Cause, ExplainedRun } from '../views/report.ts';
import type { WitnessCalls } from '../views/steps.ts';
import type { StoredFormat } from './stored-json.ts';

const string = v.string();
const strings = v.array(string);
const number = finiteNumber();
const numbers = v.array(number);
const key = v.optional(v.union([string, number], 'a string or a number'));
const nanoseconds = inRange({ min: 0, max: Number.MAX_SAFE_INTEGER, isInteger: false });

export const verdict = v.union([v.boolean(), v.literal('unknown')], 'true, false or "unknown"');

export const provenance = v.object({
  faultline: string,
  node: string,
  platform: string,
  git: v.nullable(string),
  // A merged suite's directory is named after it.
  startedAt: v.pipe(string, v.isoTimestamp('an ISO 8601 timestamp')),
});

const PATH_CHARS_MAX = 4096;
const line = v.pipe(string, v.maxLength(PATH_CHARS_MAX, `at most ${PATH_CHARS_MAX} characters`));
const entries = (entry: v.GenericSchema): v.GenericSchema =>
  v.pipe(v.array(entry), v.maxLength(FINGERPRINT_ENTRIES_MAX, `at most ${FINGERPRINT_ENTRIES_MAX} entries`));

const fingerprint = v.object({
  files: entries(
    v.object({ path: line, sha256: v.pipe(string, v.regex(/^[0-9a-f]{64}$/, 'a SHA-256 digest')) }),
  ),
  cpu: v.object({ model: line, features: entries(line) }),
  kernel: line,
  paths: v.optional(entries(v.object({ path: string, state: string }))),
});

/** Host names reach SSH configuration, which can put them into a `ProxyCommand`. */
const hostName = v.pipe(string, v.regex(/^[\w[][\w.@:=%[\]-]*$/, 'a host or user name'));

/** Node names become parts of paths, and names of namespaces and containers. */
const nodeNames = v.pipe(
  v.array(v.pipe(string, v.regex(/^\w[\w.-]*$/, 'a node name'))),
  v.maxLength(SCENARIO_RANGES.nodes.max, `at most ${SCENARIO_RANGES.nodes.max} node names`),
);

const scheduledFault = v.object({
  firstAtS: v.optional(v.number()),
  atS: number,
  forS: number,
  fault: string,
  on: strings,
  settings: v.record(string, number),
  texts: v.optional(v.record(string, string)),
  line: number,
});

/** Shrinking may reduce a duration to zero, which no option allows. */
function storedRange(range: Range): Range {
  return range.isInteger ? range : { ...range, min: 0 };
}

const FAULT_FIELDS = {
  nemeses: v.array(text),
  nemesisTargets: strings,
  pace: v.optional(v.picklist(['adaptive', 'brief', 'failover'], 'a pace')),
  nemesisOptions: v.optional(v.record(string, v.union([string, number], 'a string or a number'))),
  triggers: v.optional(strings),
  schedule: v.optional(v.object({ file: string, faults: v.array(scheduledFault) })),
};

const round = v.object({
  ...FAULT_FIELDS,
  recipe: v.optional(string),
  nemesisIntervalS: inRange(SCENARIO_RANGES.nemesisIntervalS),
  rate: inRange(SCENARIO_RANGES.rate),
  timeLimitS: inRange(SCENARIO_RANGES.timeLimitS),
});

const scenario = v.object({
  target: text,
  workload: text,
  ...FAULT_FIELDS,
  rounds: v.optional(v.pipe(v.array(round), v.minLength(1, 'at least one round'))),
  preparedFor: v.optional(strings),
  quiet: v.optional(v.object({ lengthS: number, everyS: number })),
  rotates: v.optional(v.boolean()),
  invariants: v.optional(v.literal(false)),
  recoveryRate: v.optional(inRange(SCENARIO_RANGES.rate)),
  recoverWithinS: v.optional(inRange(RECOVERY_BOUND_RANGE)),
  failoverBounds: v.optional(
    v.array(
      v.object({
        withinS: inRange(RECOVERY_BOUND_RANGE),
        role: v.optional(string),
        nodes: v.optional(strings),
        nodeCountMin: number,
      }),
    ),
  ),
  earlierRecoveries: v.optional(
    v.array(
      v.object({
        recoveryS: inRange(SCENARIO_RANGES.recoveryS),
        recoveryRate: v.optional(inRange(SCENARIO_RANGES.rate)),
        hasFinalReads: v.optional(v.literal(true)),
      }),
    ),
  ),
  fitsRate: v.optional(v.literal(true)),
  shortRecovery: v.optional(v.literal(true)),
  opLimit: v.optional(inRange(OP_LIMIT_RANGE)),
  loadDelayS: v.optional(inRange(SCENARIO_RANGES.recoveryS)),
  startTimeoutS: v.optional(inRange(START_TIMEOUT_RANGE)),
  testsFirstStart: v.optional(v.boolean()),
  transfer: v.optional(v.object({ source: string, form: v.picklist(TRANSFER_FORMS) })),
  nativeFallbacks: v.optional(v.array(v.object({ nodes: strings, reason: string }))),
  on: text,
  bug: v.nullable(text),
  settings: v.optional(
    v.record(
      string,
      v.object({
        value: v.union([string, number, v.boolean()], 'a string, a number or a boolean'),
        by: string,
      }),
    ),
  ),
  hosts: v.optional(
    v.object({
      names: v.array(hostName),
      username: v.optional(hostName),
      privateKey: v.optional(string),
      jumpHost: v.optional(hostName),
      sudo: v.optional(v.boolean()),
      knownHosts: v.optional(string),
      trustAnyone: v.optional(v.boolean()),
    }),
  ),
  kubernetes: v.optional(
    v.object({
      context: string,
      agentImage: v.optional(string),
      namespaceLabels: v.optional(v.record(string, string)),
    }),
  ),
  isWorkloadInTarget: v.optional(v.literal(true)),
  isRealByDefault: v.optional(v.literal(true)),
  hasPipedManifests: v.optional(v.literal(true)),
  extraCheckers: v.optional(v.array(string)),
  checkerOptions: v.optional(v.record(string, v.union([string, number, v.boolean()], 'a single value'))),
  nodeNames: v.optional(nodeNames),
  clientNodes: v.optional(nodeNames),
  keyDist: v.optional(v.picklist(KEY_DISTRIBUTIONS, `one of ${KEY_DISTRIBUTIONS.join(', ')}`)),
  maxWritesPerKey: v.optional(inRange({ min: 1, max: WRITES_PER_KEY_MAX, isInteger: true })),
  smallCounters: v.optional(v.boolean()),
  backlog: v.optional(inRange({ min: 1, max: BACKLOG_MAX, isInteger: true })),
  consistencyModels: v.optional(strings),
  // `checkersOf` validates each resource with the schema of a description, before any use.
  resources: v.optional(v.record(string, v.object({}))),
  learning: v.optional(
    v.object({
      digest: string,
      notes: strings,
      anomalies: v.optional(
        v.array(
          v.object({
            type: string,
            message: string,
            exchanges: v.array(v.object({ request: string, response: string })),
          }),
        ),
      ),
    }),
  ),
  file: v.optional(string),
  forks: v.optional(v.array(v.object({ atNs: number, seed: number, aheadNs: v.optional(number) }))),
  effectsWaitS: v.optional(number),
  whatIf: v.optional(
    v.object({
      lost: v.optional(numbers),
      late: v.optional(v.object({ numbers, byMs: number })),
      delivered: v.optional(numbers),
      durable: v.optional(strings),
    }),
  ),
  ...Object.fromEntries(
    Object.entries(SCENARIO_RANGES).map(([name, range]) => [name, inRange(storedRange(range))]),
  ),
});

/** Early scenarios have no consistency models and no settings. */
function buildScenario(content: object): Scenario {
  return { consistencyModels: [], settings: {}, ...content } as unknown as Scenario;
}

const plan = v.object({
  ops: v.array(
    v.object({
      thread: inRange({ min: -1, max: SCENARIO_RANGES.concurrency.max, isInteger: true }),
      timeNs: nanoseconds,
      f: string,
      key,
    }),
  ),
  endNs: v.optional(nanoseconds),
});

export const ANOMALY_IDENTITY = {
  crash: v.optional(
    v.object({
      source: string,
      errorClass: v.optional(string),
      message: v.optional(string),
      frame: v.optional(v.object({ function: v.optional(string), file: string, line: number })),
      nestedError: v.optional(string),
      exitCode: v.optional(number),
      signal: v.optional(string),
      service: v.optional(string),
      output: strings,
    }),
  ),
  assertion: v.optional(string),
};

const anomaly = v.object({
  type: string,
  ...ANOMALY_IDENTITY,
  message: string,
  mismatch: v.optional(v.object({})),
  steps: v.optional(strings),
  advice: v.optional(strings),
  extent: v.optional(string),
  ops: numbers,
  failedOps: v.optional(numbers),
  missedOp: v.optional(number),
  misapplied: v.optional(
    v.object({
      certainty: string,
      writes: v.array(v.object({ op: number, effect: string, times: v.optional(number) })),
    }),
  ),
  servedBy: v.optional(v.array(v.object({ op: number, f: string, node: string }))),
  exchanges: v.optional(v.array(v.object({ op: number, f: string, request: string, response: string }))),
  atNs: v.nullish(number),
  edges: v.optional(v.array(v.object({ from: number, to: number, type: string, why: string }))),
  rulesOut: v.optional(strings),
});

const plot = v.object({
  title: string,
  unit: string,
  lines: v.array(v.object({ name: string, points: v.array(v.array(v.nullable(number))) })),
});

export const causes = v.optional(
  v.array(v.object({ code: string, message: string, subject: v.optional(string) })),
);

/** Any string is allowed, so that a later release can add an access without a new format version. */
const accesses = v.optional(v.record(string, string));

export const EGRESS_EVIDENCE: v.GenericSchema = v.object({
  destinations: v.array(
    v.object({
      address: string,
      port: number,
      protocol: string,
      outcome: string,
      sources: strings,
      firstNs: number,
      owner: v.optional(string),
      share: v.optional(string),
      ownService: v.optional(string),
    }),
  ),
  gaps: v.array(v.object({ subject: string, reason: string })),
});

const leaderships = v.optional(
  v.array(
    v.object({
      node: string,
      fromMs: number,
      untilMs: v.nullable(number),
      earliestMs: v.optional(number),
      lastSeenMs: v.optional(number),
      isDemoted: v.optional(v.literal(true)),
      isResumed: v.optional(v.literal(true)),
    }),
  ),
);

const evidence = v.object({
  leaderships,
  rounds: v.optional(v.array(v.object({ beginMs: number, healedMs: v.optional(number) }))),
  declaresLeader: v.optional(v.literal(true)),
  followsLeader: v.optional(v.literal(true)),
  userFileCopies: v.optional(v.nullable(string)),
  changedRecords: v.optional(
    v.array(v.object({ resource: string, id: string, fields: v.optional(strings) })),
  ),
  recordNotes: v.optional(strings),
  accesses,
  notation: v.optional(string),
  historyLines: integerFrom(0),
  nemeses: v.optional(v.array(v.string())),
  logLines: integerFrom(0),
  isExternal: v.boolean(),
  blindSelectors: v.optional(strings),
  notReady: v.optional(string),
  interrupted: v.optional(v.literal(true)),
  isAborted: v.optional(v.literal(true)),
  incomplete: v.optional(string),
  replayDifference: v.optional(string),
  recordedReasons: v.optional(strings),
  lastWords: v.optional(strings),
  egress: v.optional(EGRESS_EVIDENCE),
  undecodedLinks: v.optional(v.array(v.object({ from: string, to: string, port: number }))),
  fittedRate: v.optional(number),
  faultDelays: v.optional(
    v.array(v.object({ kind: v.picklist(['withheld', 'prolonged']), fromNs: number, untilNs: number })),
  ),
  heldUp: v.optional(v.string()),
  starved: v.optional(v.array(v.object({ fromNs: number, untilNs: number }))),
});

const DECLARED_BOUND = { kind: string, withinS: number, role: v.optional(string) };

export const RECOVERY_NOTES = {
  slowestRecovery: v.optional(
    v.object({
      seed: number,
      durationMs: number,
      isLowerBound: v.boolean(),
      part: v.nullable(string),
      error: string,
      reproduce: string,
    }),
  ),
  untestedBounds: v.optional(
    v.array(v.object({ ...DECLARED_BOUND, nodes: v.optional(strings), command: v.optional(string) })),
  ),
  keptBounds: v.optional(v.array(v.object({ ...DECLARED_BOUND, slowestMs: number }))),
  failoverSummary: v.optional(v.object({ count: number, shortestMs: number, longestMs: number })),
  untestedFailover: v.optional(v.object({ isDeclared: v.boolean(), faultMs: number, command: string })),
};

export const WARNING_FIELDS = {
  warnings: v.optional(strings),
  warningDetails: v.optional(
    v.array(v.object({ code: string, subject: string, data: v.object({}), message: string })),
  ),
};

const result = v.object({
  ...RECOVERY_NOTES,
  valid: verdict,
  reasons: strings,
  causes,
  evidence: v.optional(evidence),
  ...WARNING_FIELDS,
  scenario,
  traceHash: v.nullable(string),
  counts: v.object({ ok: integerFrom(0), fail: integerFrom(0), info: integerFrom(0) }),
  faults: v.array(
    v.object({
      nemesis: string,
      f: string,
      healedBy: v.optional(string),
      kind: v.optional(string),
      variant: v.optional(string),
      nodes: strings,
      atMs: number,
      untilMs: v.nullable(number),
      effectCount: number,
      isPreparatory: v.optional(v.literal(true)),
      evidence: v.object({}),
      repeatedEvidence: v.optional(strings),
      generatorFields: v.optional(strings),
      scheduleIndex: v.optional(v.number()),
      links: v.optional(v.array(strings)),
    }),
  ),
  failovers: v.optional(
    v.array(v.object({ from: string, to: string, nemesis: string, atMs: number, durationMs: number })),
  ),
  outages: v.optional(v.array(v.object({ node: string, fromMs: number, untilMs: v.nullable(number) }))),
  results: v.array(
    v.object({
      checker: string,
      label: v.optional(string),
      valid: verdict,
      summary: string,
      anomalies: v.array(anomaly),
      excused: v.optional(v.object({ by: string, anomalies: v.array(anomaly) })),
      examined: v.optional(v.object({ count: number, unit: string })),
      stats: v.optional(v.object({})),
      ...WARNING_FIELDS,
      plots: v.optional(v.array(plot)),
    }),
  ),
  failingRound: v.optional(v.object({ index: integerFrom(0), isAfterRounds: v.boolean() })),
  durationMs: number,
  wallMs: number,
  reproduce: string,
  provenance,
  fingerprint: v.optional(fingerprint),
  diskModel: v.optional(number),
});

const storyRows = v.array(
  v.object({
    kind: string,
    atMs: number,
    lanes: strings,
    text: string,
    hit: v.optional(strings),
    down: v.optional(strings),
  }),
);

const runSteps = v.object({
  steps: v.array(
    v.object({
      kind: string,
      atMs: number,
      lanes: strings,
      title: string,
      body: v.optional(string),
      response: v.optional(string),
      parametersAt: v.optional(integerFrom(0)),
      laterResponse: v.optional(string),
      notes: v.optional(strings),
      receivedMs: v.nullish(number),
      repeats: v.optional(v.object({ count: number, untilMs: number, last: v.optional(string) })),
      stack: v.optional(v.array(integerFrom(0))),
      site: v.optional(integerFrom(0)),
    }),
  ),
  frames: v.array(
    v.object({
      file: string,
      line: number,
      name: string,
      excerpt: v.optional(v.object({ firstLine: number, lines: strings })),
    }),
  ),
  addresses: v.array(v.object({ node: string, address: string })),
  omitted: number,
  limits: v.optional(strings),
});

/** The picture subtracts and prints these times, so they must be far from overflowing. */
const copyMs = inRange({ min: -1e13, max: 1e13, isInteger: false });
const COPY_PERIOD = { fromMs: copyMs, untilMs: v.nullable(copyMs) };

const copies = v.object({
  op: number,
  write: string,
  fromMs: copyMs,
  untilMs: copyMs,
  lanes: v.array(
    v.object({
      node: string,
      held: v.array(
        v.object({
          ...COPY_PERIOD,
          state: v.picklist(['memory', 'written', 'durable'], 'the state of a copy'),
          file: v.optional(string),
        }),
      ),
      leader: v.array(
        v.object({ ...COPY_PERIOD, earliestMs: v.optional(copyMs), lastSeenMs: v.optional(copyMs) }),
      ),
      down: v.array(v.object(COPY_PERIOD)),
    }),
  ),
  transfers: v.array(v.object({ from: string, to: string, sentMs: copyMs, receivedMs: v.nullable(copyMs) })),
  marks: v.array(
    v.object({
      kind: v.picklist(['acknowledged', 'rejected', 'returned', 'bad-read', 'lost'], 'a kind of mark'),
      node: string,
      atMs: copyMs,
      text: string,
    }),
  ),
  faults: v.array(
    v.object({ ...COPY_PERIOD, name: string, nodes: strings, links: v.optional(v.array(strings)) }),
  ),
});

const explanation = v.object({
  conclusion: v.optional(strings),
  simulatedRun: v.optional(string),
  diagnosis: v.optional(v.looseObject({ stage: v.string(), defect: v.string() })),
  originalConclusion: v.optional(strings),
  simulatedConclusion: v.optional(strings),
  copies: v.optional(copies),
  simulatedCopies: v.optional(copies),
  isSimulatedShrunk: v.optional(v.literal(true)),
  anomaly: v.optional(string),
  steps: v.optional(runSteps),
  summary: string,
  laterSummary: v.optional(string),
  findings: strings,
  curve: v.array(v.object({ atMs: number, failing: number, futures: number })),
  decided: v.nullish(v.object({ fromMs: number, toMs: number })),
  story: v.object({ lanes: strings, leftOut: number, rows: storyRows }),
  twin: v.nullish(v.object({ partsMs: number, sentences: strings, rows: storyRows })),
  suspects: v.optional(
    v.array(
      v.object({
        name: string,
        place: string,
        evidence: string,
        source: strings,
        firstLine: v.optional(number),
      }),
    ),
  ),
  basis: v.optional(string),
  advice: v.optional(strings),
  extent: v.optional(string),
  firstViolation: v.nullish(
    v.object({
      kind: string,
      type: string,
      message: string,
      steps: strings,
      invariant: v.optional(v.object({ text: string, time: string, nodes: strings })),
    }),
  ),
  reproduce: v.optional(string),
});

const variantCount = inRange({ min: 0, max: VARIANTS_MAX, isInteger: true });
const tally = v.pipe(
  v.object({ failing: variantCount, runs: variantCount }),
  v.check(({ failing, runs }) => failing <= runs, 'at most as many failures as runs'),
);

const baseline = v.object({
  readyNs: nanoseconds,
  variants: v.object(Object.fromEntries(FAMILIES.map((name) => [name, v.optional(tally)]))),
});

const code = 'malformed-run';

export const SCENARIO_FORMAT: StoredFormat<Scenario> = {
  format: 'scenario',
  schema: scenario,
  code,
  build: buildScenario,
};

export const CALLS_FORMAT: StoredFormat<readonly WitnessCalls[]> = {
  format: 'calls',
  schema: v.object({
    witnesses: v.array(
      v.object({
        anomaly: string,
        steps: runSteps,
        conclusion: v.optional(strings),
        diagnosis: explanation.entries.diagnosis,
      }),
    ),
  }),
  code,
  build: ({ witnesses }) => witnesses as WitnessCalls[],
};

export const PLAN_FORMAT: StoredFormat<Plan> = {
  format: 'plan',
  schema: plan,
  code,
  build: (content) => ({ version: 1, ...content }) as Plan,
};

export const RESULT_FORMAT: StoredFormat<RunResult> = {
  format: 'result',
  schema: result,
  code,
  build: (content) =>
    ({ version: 1, ...content, scenario: buildScenario(content.scenario as object) }) as RunResult,
};

export const EXPLANATION_FORMAT: StoredFormat<Cause> = {
  format: 'explanation',
  schema: explanation,
  code,
  build: (content) => content as unknown as Cause,
};

/** The history is stored as the lines of `history.jsonl`. */
type StoredExplainedRun = Omit<ExplainedRun, 'history'> & {
  readonly history: readonly string[];
  readonly accesses?: Accesses;
  readonly notation?: string;
};

export const EXPLAINED_RUN_FORMAT: StoredFormat<StoredExplainedRun> = {
  format: 'explanation',
  schema: v.object({
    ...v.pick(result, ['results', 'faults', 'outages']).entries,
    leaderships,
    shrunkNodeCount: v.optional(number),
    history: strings,
    accesses,
    notation: v.optional(string),
    logs: v.array(v.object({ node: string, timeNs: number, text: string })),
  }),
  code,
  build: (content) => content as unknown as StoredExplainedRun,
};

export const REPRODUCTION_FORMAT: StoredFormat<Reproduction> = {
  format: 'reproduction',
  schema: v.object({
    scenario,
    plan,
    failure: v.object({ checker: string, type: string, ...ANOMALY_IDENTITY }),
    baseline: v.optional(baseline),
    fingerprint: v.optional(fingerprint),
    diskModel: v.optional(number),
  }),
  code: 'bad-reproduction',
  build: (content) =>
    ({ version: 1, ...content, scenario: buildScenario(content.scenario as object) }) as Reproduction,
};
