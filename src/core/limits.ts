/** Limits on options and on structured input. docs/reference/limits.md is generated from them. */

export interface Range {
  readonly min: number;
  readonly max: number;
  readonly isInteger: boolean;
}

const integers = (min: number, max: number): Range => ({ min, max, isInteger: true });
const numbers = (min: number, max: number): Range => ({ min, max, isInteger: false });

/** By field of `Scenario`. They apply to options and to stored scenarios alike. */
export const SCENARIO_RANGES = {
  nodes: integers(1, 99),
  concurrency: integers(1, 10_000),
  rate: numbers(0.001, 1_000_000),
  timeLimitS: numbers(0.001, 1_000_000),
  recoveryS: numbers(0, 1_000_000),
  opTimeoutS: numbers(0.001, 1_000_000),
  nemesisIntervalS: numbers(0.01, 1_000_000),
  opsPerKey: integers(1, 1_000_000_000),
  keyCount: integers(0, 1_000_000),
  seed: integers(0, Number.MAX_SAFE_INTEGER),
} as const;

/** Of the optional `startTimeoutS` of a scenario. */
export const START_TIMEOUT_RANGE: Range = numbers(0.001, 86_400);

/** Of the optional `opLimit` of a scenario. */
export const OP_LIMIT_RANGE: Range = integers(1, 1_000_000_000);

export const WRITES_PER_KEY_MAX = 1_000_000_000;

/** Of `--backlog`. The final drain of the `queue` workload must be able to empty the queue. */
export const BACKLOG_MAX = 40_000;

/** Each job is a process. */
export const JOBS_MAX = 1024;

export const YAML_BYTES_MAX = 1024 * 1024;
/** A rendered chart may have large definitions of custom resources. */
export const MANIFESTS_BYTES_MAX = 16 * 1024 * 1024;
/** An OpenAPI document or a HAR recording that `init` reads. */
export const API_YAML_BYTES_MAX = 32 * 1024 * 1024;
export const API_JSON_BYTES_MAX = 128 * 1024 * 1024;
export const YAML_DEPTH_MAX = 64;
export const YAML_ALIASES_MAX = 1000;
/** Counted after aliases are expanded. */
export const YAML_VALUES_MAX = 1_000_000;
export const SUITE_CELLS_MAX = 10_000;
export const SUITE_SHARDS_MAX = 10_000;
/** Of one family, in the baseline of a regression. */
export const VARIANTS_MAX = 600;

/** Just below the longest string that V8 can hold. */
export const STORED_FILE_BYTES_MAX = 500 * 1024 * 1024;
/** Leaves room for the structure around a history value of the greatest allowed depth. */
export const STORED_JSON_DEPTH_MAX = 256;

/** Seconds of a recovery bound or a failover bound. */
export const RECOVERY_BOUND_RANGE: Range = numbers(0.001, 86_400);
