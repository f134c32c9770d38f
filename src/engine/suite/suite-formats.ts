/** Schemas of the files in a suite directory (docs/reference/formats.md). Unknown fields are kept. */

import * as v from 'valibot';
import { REWRITE_STEPS } from '../../core/file-calls.ts';
import { SUITE_SHARDS_MAX } from '../../core/limits.ts';
import { finiteNumber, inRange, integerFrom } from '../../core/schema.ts';
import {
  ANOMALY_IDENTITY,
  causes,
  EGRESS_EVIDENCE,
  PLAN_FORMAT,
  provenance,
  RECOVERY_NOTES,
  REPRODUCTION_FORMAT,
  SCENARIO_FORMAT,
  verdict,
  WARNING_FIELDS,
} from '../../store/run-formats.ts';
import type { StoredFormat } from '../../store/stored-json.ts';
import { SUITE_VERSION, type SuiteOutcome } from '../../views/suite.ts';
import { BRANCH_RECIPE, RECIPES } from '../search/recipes.ts';
import type { Baseline } from './baseline.ts';
import type { FailureRecord, SuiteHead } from './suite-store.ts';
import type { Triage } from './triage.ts';
import type { UnitLine } from './unit.ts';

const string = v.string();
const strings = v.array(string);
const number = finiteNumber();
const count = integerFrom(0);
const shardNumber = inRange({ min: 1, max: SUITE_SHARDS_MAX, isInteger: true });
const metrics = v.record(string, v.nullable(number));

/** These become file names and links, so they must not leave the directory or carry a URL scheme. */
const fileName = v.pipe(string, v.regex(/^\w[\w.-]*$/, 'a plain file name'));
const relativePath = v.pipe(
  string,
  v.regex(/^\w[\w.-]*(\/\w[\w.-]*)*$/, 'a path inside the suite directory'),
);

const cell = {
  id: string,
  row: string,
  column: string,
  isRegression: v.boolean(),
  seeds: v.nullable(count),
  drawsFaults: v.optional(v.boolean()),
  reproduce: v.nullish(string),
};

const failure = {
  id: fileName,
  subject: string,
  checker: string,
  type: string,
  reason: string,
  ...ANOMALY_IDENTITY,
  headline: v.optional(string),
  conclusion: v.optional(strings),
  mechanism: v.optional(string),
  reproduce: string,
  report: v.nullable(relativePath),
  shrunk: v.nullable(
    v.object({ size: string, steps: strings, file: relativePath, report: v.nullable(relativePath) }),
  ),
  note: v.nullable(string),
};

const frequency = v.object({ failing: count, runs: count });
const night = v.object({ night: string, git: v.nullable(string), startedAt: string });
const statuses = v.array(v.nullable(v.picklist(['passed', 'failed', 'unknown'], 'a status')));
const needs = v.nullable(v.object({ faults: strings, concurrency: v.boolean() }));
const assertions = v.optional(
  v.array(v.object({ kind: string, message: string, trueCount: count, falseCount: count, nodes: strings })),
);
const failingRun = v.object({
  ...(REPRODUCTION_FORMAT.schema as v.ObjectSchema<v.ObjectEntries, undefined>).entries,
  plan: v.optional(PLAN_FORMAT.schema),
});

const history = v.object({
  nights: v.array(night),
  failures: v.array(
    v.object({
      ...{
        id: fileName,
        signature: fileName,
        subject: string,
        checker: string,
        type: string,
        reason: string,
      },
      ...{ firstSeen: night, lastSeen: night, since: string, fixedIn: v.nullable(night), relapses: count },
      ...ANOMALY_IDENTITY,
      headline: v.optional(string),
      mechanism: v.optional(string),
      resemblesFixedIn: v.optional(night),
      lapsedReason: v.optional(string),
      sinceFix: v.optional(v.object({ nights: count, seeds: count })),
      ...{ nights: frequency, seeds: frequency, statuses },
      ...{ lastGreen: v.nullable(string), lastPassed: v.nullable(string) },
      ...{ needs, cells: strings, run: v.nullable(failingRun) },
    }),
  ),
  properties: v.array(v.object({ subject: string, kind: string, name: string, statuses })),
});

/** Releases up to 0.3.0 stored a strategy. `--resume` runs the recipe that has taken its place. */
const RECIPES_BY_STRATEGY: Readonly<Record<string, string>> = {
  'fault-free': 'light-load',
  steps: 'racing-steps',
  brief: 'brief-faults',
  solo: 'brief-faults',
  adaptive: 'leader-power',
  timed: 'random-faults',
  long: 'long-faults',
  'very-long': 'long-faults',
};
const formerChoice = v.pipe(
  v.object({ strategy: v.picklist(Object.keys(RECIPES_BY_STRATEGY), 'a strategy'), turn: number }),
  v.transform(({ strategy, turn }) => ({
    recipe: RECIPES_BY_STRATEGY[strategy]!,
    count: turn,
    turn,
    misses: 0,
  })),
);
const choice = v.object({
  recipe: v.picklist(
    RECIPES.filter((each) => each !== BRANCH_RECIPE).map(({ name }) => name),
    'a recipe',
  ),
  count,
  turn: count,
  misses: count,
  facts: v.optional(
    v.object({
      calls: v.array(v.tuple([string, string])),
      replicas: strings,
      dependencies: strings,
      stores: strings,
      workers: strings,
      rareCalls: v.array(
        v.object({ step: v.picklist(REWRITE_STEPS, 'a file call'), everyS: number, everyOps: number }),
      ),
      servesLate: v.boolean(),
      warmUpS: v.optional(number),
      opTimeoutSMin: v.optional(number),
    }),
  ),
});

const errorLine = v.object({
  cell: string,
  place: count,
  trouble: string,
  reproduce: v.nullable(string),
  choice: v.optional(v.lazy((stored) => ('strategy' in Object(stored) ? formerChoice : choice))),
  branch: v.optional(v.object({ seed: number, atNs: number })),
});

const resultLine = v.pipe(
  v.object({
    cell: string,
    place: count,
    scenario: SCENARIO_FORMAT.schema,
    valid: verdict,
    reasons: strings,
    ...WARNING_FIELDS,
    egress: v.optional(EGRESS_EVIDENCE),
    ...RECOVERY_NOTES,
    causes,
    reproduce: string,
    anomalies: v.array(v.object({ checker: string, type: string, ...ANOMALY_IDENTITY })),
    counts: v.object({ ok: count, fail: count, info: count }),
    probes: v.optional(v.object({ ok: count, fail: count, info: count })),
    durationMs: number,
    wallMs: number,
    sharedMs: v.optional(number),
    figures: metrics,
    run: v.optional(fileName),
    variants: v.optional(string),
    plan: v.optional(PLAN_FORMAT.schema),
    assertions,
    checkers: v.optional(strings),
    faultCoverage: v.optional(
      v.object({
        nemeses: v.array(v.object({ name: string, faults: count, ok: count })),
        pairs: v.array(strings),
        underFaultsMs: number,
        downMs: number,
        damagedFiles: v.optional(v.array(v.object({ file: string, faults: count }))),
      }),
    ),
    sites: v.optional(
      v.array(v.object({ file: string, line: count, kind: string, name: string, ran: v.boolean() })),
    ),
  }),
  v.check(
    ({ valid, anomalies }) => valid !== false || anomalies.length > 0,
    'a result that names its anomaly',
  ),
);

function suiteFormat<T>(schema: v.GenericSchema, extra: object = {}): StoredFormat<T> {
  return {
    format: 'suite',
    schema,
    code: 'malformed-suite',
    build: (content) => ({ ...extra, ...content }) as T,
  };
}

export const HEAD_FORMAT = suiteFormat<SuiteHead>(
  v.object({
    name: string,
    file: v.optional(string),
    givenBudgetS: v.optional(number),
    night: string,
    shard: v.nullable(v.object({ number: shardNumber, count: shardNumber })),
    cells: v.array(v.object(cell)),
    provenance,
    fingerprint: v.optional(v.object({ tests: string, code: string, userCode: v.nullish(string) })),
    warnings: v.optional(strings),
    acknowledged: v.optional(v.array(v.object({ failure: string, reason: string }))),
    lineCount: v.optional(count),
    lacksShards: v.optional(v.boolean()),
  }),
  { version: SUITE_VERSION },
);

export const LINE_FORMAT: StoredFormat<UnitLine> = {
  ...suiteFormat(v.lazy((line) => ('trouble' in (line as object) ? errorLine : resultLine))),
  // The reader only checks a line against its schema, so the conversion has to happen here.
  build(line) {
    const former = v.safeParse(formerChoice, line.choice);
    return (former.success ? { ...line, choice: former.output } : line) as unknown as UnitLine;
  },
};

export const FAILURE_FORMAT = suiteFormat<FailureRecord>(v.object(failure));

const finding = {
  ...failure,
  ...{ signature: fileName, needs, cell: string, place: v.nullable(count) },
  ...{ file: v.optional(relativePath), run: v.nullable(failingRun), kinds: strings, assertions },
  isUnexplained: v.optional(v.boolean()),
};

export const TRIAGE_FORMAT = suiteFormat<Triage>(
  v.object({
    findings: v.array(v.object(finding)),
    provisional: v.optional(v.array(v.object({ ...finding, retryOf: v.optional(string) }))),
    examined: v.array(v.object({ cell: string, place: count, signatures: strings, isKnown: v.boolean() })),
    retries: v.array(
      v.object({
        signature: string,
        status: v.picklist(['fails', 'fixed', 'inconclusive'], 'a status'),
        evidence: string,
      }),
    ),
    origins: v.array(
      v.object({
        signature: string,
        run: failingRun,
        lastGreen: v.nullable(string),
        note: v.nullable(string),
        oldestBad: v.nullish(string),
        isUntested: v.boolean(),
      }),
    ),
    unknownRuns: v.array(v.object({ reproduce: string, report: v.nullable(relativePath) })),
  }),
);

export const BASELINE_FORMAT = suiteFormat<Baseline>(
  v.object({
    name: string,
    givenBudgetS: v.optional(number),
    night: string,
    git: v.nullable(string),
    cells: v.array(v.object({ id: string, valid: verdict, trend: v.optional(v.array(metrics)) })),
    history,
  }),
);

/** The fields that a later suite run is compared with. */
export const OUTCOME_FORMAT = suiteFormat<SuiteOutcome>(
  v.object({
    name: string,
    night: string,
    git: v.nullish(string),
    startedAt: v.optional(string),
    history: v.optional(history),
    cells: v.array(
      v.object({
        ...cell,
        keptBounds: RECOVERY_NOTES.keptBounds,
        failoverSummary: RECOVERY_NOTES.failoverSummary,
        valid: verdict,
        ran: v.optional(count),
        trend: v.optional(v.array(metrics)),
      }),
    ),
    failures: v.array(v.object({ ...failure, cells: strings, since: string, lastGreen: v.nullish(string) })),
  }),
  { version: SUITE_VERSION },
);
