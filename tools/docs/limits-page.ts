/**
 * Generates docs/reference/limits.md. Each value is read from the constant that enforces it, so the page
 * cannot disagree with the code. To document a limit, add a row and run "npm run docs".
 */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { runInNewContext } from 'node:vm';
import { SCENARIO_RANGES } from '../../src/core/limits.ts';
import { PROJECT } from '../paths.ts';

type Unit = 'bytes' | 'ms' | 's' | '';
/** `constant` is `PATH_PREFIX NAME`; exactly one file under the prefix must define the name. */
type Row = readonly [what: string, constant: string, unit: Unit, beyond: string];

const REJECTED = 'rejected';
const UNKNOWN = 'the verdict is unknown';
const INVALID = 'the run ends, and is invalid';
const OMITTED = 'the rest is omitted';
const FAILS = 'the run ends with an error';

const OPTIONS: Readonly<Record<keyof typeof SCENARIO_RANGES, string>> = {
  nodes: '`--nodes`, and the sum of `count` in a target file',
  concurrency: '`--concurrency`',
  rate: '`--rate`, operations per second',
  timeLimitS: '`--time-limit`, seconds',
  recoveryS: '`--recovery`, seconds',
  opTimeoutS: '`--op-timeout`, seconds',
  nemesisIntervalS: '`--nemesis-interval`, seconds',
  opsPerKey: '`--ops-per-key`',
  keyCount: '`--key-count`',
  seed: '`--seed`',
};

const GROUPS: Readonly<Record<string, readonly Row[]>> = {
  Options: [
    ['`--max-writes-per-key`', 'src/core WRITES_PER_KEY_MAX', '', REJECTED],
    ['`--backlog`', 'src/core BACKLOG_MAX', '', REJECTED],
    ['`--jobs`', 'src/core JOBS_MAX', '', REJECTED],
    ['Shards in `--shard`', 'src/core SUITE_SHARDS_MAX', '', REJECTED],
    ['`startTimeoutS` and `readyTimeoutS` of a server', 'src/catalog TIMEOUT_S_MAX', 's', REJECTED],
  ],
  'YAML files': [
    ['Size of a target, suite, schedule or configuration file', 'src/core YAML_BYTES_MAX', 'bytes', REJECTED],
    ['Size of a file of Kubernetes manifests', 'src/core MANIFESTS_BYTES_MAX', 'bytes', REJECTED],
    ['Size of an OpenAPI document in YAML', 'src/core API_YAML_BYTES_MAX', 'bytes', REJECTED],
    [
      'Size of an OpenAPI document in JSON, or of a HAR file',
      'src/core API_JSON_BYTES_MAX',
      'bytes',
      REJECTED,
    ],
    ['Nesting depth', 'src/core YAML_DEPTH_MAX', '', REJECTED],
    ['Aliases', 'src/core YAML_ALIASES_MAX', '', REJECTED],
    ['Values after aliases are expanded', 'src/core YAML_VALUES_MAX', '', REJECTED],
    ['Variants of one family in the baseline of a regression', 'src/core VARIANTS_MAX', '', REJECTED],
    ['Test cases of a suite', 'src/core SUITE_CELLS_MAX', '', REJECTED],
  ],
  'HTTP clients': [
    [
      'A response, before and after decompression',
      'src/clients/http/ BODY_BYTES_MAX',
      'bytes',
      'the operation is `info`, and a final read is not repeated',
    ],
    ['Redirects of one request', 'src/clients/http/ REDIRECTS_MAX', '', 'the operation is `info`'],
    ['One login', 'src/clients/ LOGIN_TIMEOUT_MS', 'ms', 'the login fails, and is tried again'],
    ['Values of a login that are tried as its token', 'src/clients/http/ TOKENS_MAX', '', OMITTED],
    ['Cookies of one login', 'src/clients/http/ COOKIES_MAX', '', 'the oldest is dropped'],
    [
      'Masked cookies and tokens',
      'src/clients/secrets RECENT_MAX',
      '',
      'the least recently used is no longer masked',
    ],
  ],
  'Histories and stored files': [
    ['Characters in one operation of a history', 'src/store ITEM_CHARS_MAX', '', REJECTED],
    ['Nesting depth of an operation', 'src/store/line-error DEPTH_MAX', '', REJECTED],
    ['Process number', 'src/store PROCESS_MAX', '', REJECTED],
    ['Characters in a line of a node log', 'src/store LINE_CHARS_MAX', '', 'the line is split'],
    [
      'Size of a stored JSON file, `results.jsonl` or `trials.jsonl`',
      'src/core STORED_FILE_BYTES_MAX',
      'bytes',
      REJECTED,
    ],
    ['Nesting depth of a stored JSON file', 'src/core STORED_JSON_DEPTH_MAX', '', REJECTED],
    ['Size of `running.json`', 'src/deployments RUNNING_FILE_BYTES_MAX', 'bytes', REJECTED],
  ],
  'Steps of a client description': [
    ['Pages of one result', 'src/clients/pages PAGES_MAX', '', 'the operation is `info`'],
    ['Consecutive empty pages', 'src/clients/pages EMPTY_PAGES_MAX', '', 'the operation is `info`'],
    [
      'Polling of a step by default (`within`)',
      'src/clients/polling WITHIN_S',
      's',
      'the operation is `info`',
    ],
    [
      'Values that the check writes to reach a second page',
      'src/clients/check LIST_LENGTH_MAX',
      '',
      'the pagination stays untested',
    ],
  ],
  'Maelstrom nodes': [
    ['Characters in a message', 'src/runtimes/maelstrom MESSAGE_CHARS_MAX', '', INVALID],
    [
      'Lines printed in 10 s, if also 1000 times the messages received',
      'src/runtimes/maelstrom FLOOD_LINES',
      '',
      INVALID,
    ],
    ['Input that a real node has not read', 'src/deployments/maelstrom BACKLOG_BYTES_MAX', 'bytes', INVALID],
    ['Messages in flight between real nodes', 'src/deployments/maelstrom IN_FLIGHT_MAX', '', INVALID],
    ['Standard error of all nodes, shared equally', 'src/runtimes/maelstrom LOG_CHARS_MAX', 'bytes', OMITTED],
    ['Sends and receipts in `messages.jsonl`', 'src/store MESSAGE_EVENTS_MAX', '', OMITTED],
  ],
  Checking: [
    ['Search steps of a checker', 'src/run STEPS_MAX', '', `${UNKNOWN}, if it depends on that search`],
    ['Extra attempts to make a requested nemesis take effect', 'src/run MAKE_UP_ATTEMPTS_MAX', '', UNKNOWN],
    ['Seeds in which a sampled nemesis has no effect', 'src/engine SAMPLED_ATTEMPTS_MAX', '', UNKNOWN],
    [
      'Characters of a log line that `log-file-pattern` searches',
      'checkers/log-file-pattern LINE_CHARS_MAX',
      '',
      'the summary says so',
    ],
    [
      'Anomalies of one type that are explained',
      'checkers/lib/findings EXPLAINED_MAX',
      '',
      'the rest is counted',
    ],
    ['Anomalies that `invariant()` reports', 'src/core ANOMALIES_MAX', '', 'the rest is counted'],
    ['Distinct errors from your code that a run retains', 'src/run DISTINCT_ERRORS_MAX', '', OMITTED],
  ],
  Simulator: [
    [
      'CPU or idle time in which virtual time stands still (`FAULTLINE_HANG_TIMEOUT`)',
      'src/deployments HANG_TIMEOUT_S',
      's',
      'the seed fails as a hang',
    ],
    [
      'CPU time in which virtual time advances by less than 10 s (`FAULTLINE_SLOW_TIMEOUT`)',
      'src/deployments SLOW_TIMEOUT_S',
      's',
      'the run ends, and its verdict is unknown at best',
    ],
    [
      'Events per second of virtual time',
      'src/sim EVENTS_PER_SECOND_MAX',
      '',
      'the seed fails as a livelock',
    ],
    [
      'Wall time without a result from a worker',
      'src/engine WORKER_SILENCE_MS',
      'ms',
      'the worker is killed and the seed is reported',
    ],
  ],
  '`Env` programs': [
    ['Size of an encoded message on a real deployment', 'src/env FRAME_BYTES_MAX', 'bytes', '`send` throws'],
    ['Nesting depth of a message with the generic codec', 'src/env/wire DEPTH_MAX', '', 'decoding fails'],
    [
      'Unsent data on a real connection',
      'src/env/real BACKLOG_BYTES_MAX',
      'bytes',
      'further messages are dropped',
    ],
    ['Characters in a file name', 'src/env NAME_LENGTH_MAX', '', 'the disk call throws'],
  ],
  'Real deployments': [
    [
      'Start, and readiness, of a node by default; `--start-timeout` sets it',
      'src/deployments REAL_START_TIMEOUT_S',
      's',
      UNKNOWN,
    ],
    [
      'Start, and readiness, of a simulated server by default',
      'src/deployments/server DEFAULT_TIMEOUT_S',
      's',
      UNKNOWN,
    ],

    ["Installation of a server's packages", 'src/deployments INSTALL_MS_MAX', 'ms', FAILS],
    [
      'Startup of a Compose project or of manifests by default',
      'src/catalog/project-settings START_TIMEOUT_S',
      's',
      UNKNOWN,
    ],
    [
      'Time by which a test command may outlast the load',
      'src/deployments/project GRACE_MS',
      'ms',
      'it is killed',
    ],
    [
      'Writable bind mounts that a Compose run copies',
      'src/deployments/compose COPY_BYTES_MAX',
      'bytes',
      REJECTED,
    ],
    ['Establishing an SSH connection', 'src/deployments/ssh CONNECT_TIMEOUT_MS', 'ms', FAILS],
    [
      'Size of the files that are uploaded to an SSH host',
      'src/deployments/linux/archive ARCHIVE_BYTES_MAX',
      'bytes',
      FAILS,
    ],
    [
      "A node's data that is collected, compressed and in base64",
      'src/deployments/linux/agent ARCHIVE_BYTES_MAX',
      'bytes',
      'not collected; the log says so',
    ],
    [
      'Size of a line of assertion output',
      'src/deployments ASSERTION_LINE_BYTES_MAX',
      'bytes',
      'reported as unreadable',
    ],
    [
      'Memory of a node on `docker`',
      'src/deployments/docker MEMORY_BYTES',
      'bytes',
      'the kernel kills a process',
    ],
    ['CPUs of a node on `docker`', 'src/deployments/docker CPUS_MAX', '', 'the node is throttled'],
    ['Processes of a node on `docker`', 'src/deployments/docker PROCESSES_MAX', '', '`fork` fails'],
  ],
  'Suites, shrinking and reports': [
    [
      'Invalid runs that a suite stores, and separately unknown runs',
      'src/engine/suite CELL_RUNS_MAX',
      '',
      'the rest has only a command',
    ],
    [
      'New failures that a suite shrinks',
      'src/engine/suite FAILURES_SHRUNK_MAX',
      '',
      'the rest is only stored',
    ],
    [
      'Failures whose variants and last green commit a suite measures',
      'src/engine/suite MEASURED_MAX',
      '',
      'the variants are measured in a later night',
    ],
    [
      'Seeds with a known failure in one test case',
      'src/engine/suite KNOWN_SEEDS_MAX',
      '',
      'the test case stops, with a warning',
    ],
    ['Nights in the history of a suite', 'src/engine/suite NIGHTS_MAX', '', 'the oldest is forgotten'],
    [
      'Failures in the history of a suite',
      'src/engine/suite TRACKED_MAX',
      '',
      'fixed and old ones are forgotten first',
    ],
    [
      'Characters in the plan of a failure in that history',
      'src/engine/suite PLAN_CHARS_MAX',
      '',
      'its scenario is retried with other seeds',
    ],
    [
      'Checkers and assertions in the history of a suite',
      'src/engine/suite PROPERTIES_MAX',
      '',
      'passing ones are omitted first',
    ],
    [
      'Time for `shrink` or `explain` by default (`--budget`)',
      'src/cli SHRINK_BUDGET_S',
      's',
      'the best result so far is kept',
    ],
    [
      'Time for `shrink` or `explain` on a real deployment by default',
      'src/cli RERUN_BUDGET_S',
      's',
      'the best result so far is kept',
    ],
    [
      '[Recorded traffic](explain.md#recorded-calls) of a real run',
      'src/core TRAFFIC_BYTES_MAX',
      'bytes',
      OMITTED,
    ],
    ['Events in that recording, two for each packet with data', 'src/core TRAFFIC_EVENTS_MAX', '', OMITTED],
    [
      'Reruns per revision in `bisect` by default (`--budget`)',
      'src/cli BISECT_BUDGET_S',
      's',
      'the confidence is lower',
    ],
    [
      'Subsets of hunks that `bisect` tries',
      'src/rca HUNK_TESTS_MAX',
      '',
      'the smallest failing subset so far is shown',
    ],
    [
      'Simulated seeds in which `explain` looks for a real failure before real reruns',
      'src/engine/explain SEEDS_BEFORE_RERUNS_MAX',
      '',
      'the next `explain` resumes the search',
    ],
    ['Operations drawn in the timeline', 'reports/html BARS_MAX', '', 'a sample is drawn'],
    [
      'Anomalies of one checker shown in the report',
      'reports/html/views/checks ANOMALIES_MAX',
      '',
      '`result.json` has the rest',
    ],
    ['Characters of one text in Markdown', 'src/text/results TEXT_CHARS_MAX', '', OMITTED],
  ],
};

const number = (value: number) => value.toLocaleString('en-US', { maximumFractionDigits: 3 });

function amount(value: number, unit: Unit): string {
  if (unit === 'bytes') return value >= 2 ** 30 ? `${value / 2 ** 30} GiB` : `${value / 2 ** 20} MiB`;
  return unit === '' ? number(value) : `${number(unit === 'ms' ? value / 1000 : value)} s`;
}

/** The text of each source file of the product, by its path. */
function readSources(): Map<string, string> {
  const files = ['src', 'checkers', 'nemeses', 'reports', 'targets', 'workloads']
    .flatMap((top) =>
      readdirSync(path.join(PROJECT, top), { recursive: true, encoding: 'utf8' }).map(
        (name) => `${top}/${name.replaceAll(path.sep, '/')}`,
      ),
    )
    .filter((file) => /\.[jt]s$/.test(file) && !/\.test\.ts$|\/testing\//.test(file));
  return new Map(files.map((file) => [file, readFileSync(path.join(PROJECT, file), 'utf8')]));
}

function valueOfConstant(sources: ReadonlyMap<string, string>, constant: string): number {
  const [prefix, name] = constant.split(' ') as [string, string];
  const definition = new RegExp(`^(?:export )?const ${name} = ([\\d_.e*<+ -]+);`, 'm');
  const found = [...sources]
    .filter(([file]) => file.startsWith(prefix))
    .flatMap(([, text]) => definition.exec(text)?.[1] ?? []);
  if (found.length === 1) return runInNewContext(found[0]!) as number;
  throw new Error(`${found.length} files under ${prefix} define ${name}; update tools/docs/limits-page.ts`);
}

export function limitsPage(): string {
  const sources = readSources();
  const ranges = Object.entries(SCENARIO_RANGES).map(([field, { min, max }]) => [
    OPTIONS[field as keyof typeof OPTIONS],
    `${number(min)} to ${number(max)}`,
    REJECTED,
  ]);
  const rows = Object.entries(GROUPS).flatMap(([group, limits]) => [
    [`**${group}**`, '', ''],
    ...(group === 'Options' ? ranges : []),
    ...limits.map(([what, constant, unit, beyond]) => [
      what,
      amount(valueOfConstant(sources, constant), unit),
      beyond,
    ]),
  ]);
  return `# Limits

<!-- Generated from the code by "npm run docs"; edit tools/docs/limits-page.ts. -->

The ranges of the options also apply to configuration files, suites and [stored scenarios](formats.md).
The length of a history is limited only by memory: files are streamed, and the parsed history is held whole.
See [large histories](history-formats.md#large-histories).
Rejected input gives exit code 254.

| What | Limit | Beyond the limit |
| --- | --- | --- |
${rows.map((row) => `| ${row.join(' | ')} |`).join('\n')}
`;
}
