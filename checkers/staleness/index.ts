/**
 * Checks bounded staleness: a read may lag by at most `boundMs` and by at most `versions` versions (a
 * register that satisfies versions = k - 1 is k-atomic). Each key is a register, as in `linearizable`: `read`
 * returns the value or null, `write` takes a value, and values are unique. Without a bound, the checker only
 * measures how many reads were stale and by how much.
 *
 * The time bound is decided exactly (see `zones.ts`). k-atomicity is checked from what is certain about each
 * read alone (see `lags.ts`). That is sound but incomplete: it misses violations that depend on the order of
 * concurrent writes. Exact verification is an open problem for k above 2 (Golab, Li and Hurwitz, ICDCS 2013).
 */
import {
  type AnomalyTable,
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  configurable,
  type Examined,
  type History,
  NONE,
  NS_PER_MS,
  TRAITS,
} from '../../src/index.ts';
import { Findings, unknownResult, validResult } from '../lib/findings.ts';
import { optional, POSITIVE, POSITIVE_INTEGER, parseOptions } from '../lib/options.ts';
import { quantilesMs } from '../lib/quantiles.ts';
import { counted } from '../lib/wording.ts';
import { Explainer } from './explain.ts';
import { type Lag, lagsOf } from './lags.ts';
import { type Register, registersOf } from './versions.ts';
import { conflictOf } from './zones.ts';

const NAME = 'staleness';

const ANOMALY_TRAITS: AnomalyTable = {
  'stale-read': TRAITS.stale,
  'too-many-versions': TRAITS.inconsistent,
  'unwritten-value': TRAITS.inconsistent,
};

/** Options of `staleness`. */
export interface StalenessOptions {
  /** Maximum staleness of a read, in time. */
  readonly boundMs?: number;
  /** Maximum staleness of a read, in versions. */
  readonly versions?: number;
}

export function staleness(options: StalenessOptions = {}): Checker {
  return {
    name: NAME,
    anomalyTraits: ANOMALY_TRAITS,
    curableByWaiting: [],
    ...configurable(staleness, options),
    check: (history, context) => check(history, context, options),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'reads are behind by no more than a bound, in time and in versions',
  anomalies: {
    'stale-read': 'A read returned a version that was overwritten longer ago than the bound allows.',
    'too-many-versions': 'A read was more versions behind than the bound allows.',
    'unwritten-value': 'A read returned a value whose write failed or had not been invoked.',
  },
  measuresDurations: ({ boundMs }) => boundMs !== undefined,
  create(options) {
    const parsed = parseOptions(NAME, options, {
      boundMs: optional(POSITIVE),
      versions: optional(POSITIVE_INTEGER),
    });
    return staleness(parsed);
  },
};
export default plugin;

function check(history: History, { realtime = true }: CheckContext, options: StalenessOptions): CheckResult {
  if (!realtime) return unknownResult(NAME, 'the history has no real-time order, so staleness is undefined');
  const registers = registersOf(history);
  if (typeof registers === 'string') return unknownResult(NAME, registers);
  const fit = registers.filter(({ twice }) => twice === NONE);
  const unfit = registers.filter(({ twice }) => twice !== NONE);
  const findings = new Findings();
  const lags = fit.flatMap((register) => checkRegister({ history, register, options, findings }));
  const reads = fit.reduce((sum, register) => sum + register.reads.length, 0);
  const stats = {
    registers: fit.length,
    reads,
    behind: lags.length,
    lagMs: quantilesMs(lags.map(({ lagNs }) => lagNs)),
    versionsBehindMax: lags.reduce((most, { versionsBehind }) => Math.max(most, versionsBehind), 0),
    notJudged: unfit.length,
  };
  const scope = `${counted(reads, 'read')} of ${counted(fit.length, 'register')}`;
  const examined: Examined = {
    count: reads,
    unit: 'reads',
    ifNone: 'no read succeeded, so there is nothing to check',
  };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  if (unfit.length > 0) return { ...unknownResult(NAME, notChecked(history, unfit)), stats };
  const summary = `${scope}: ${measureText(stats)}${boundText(options, ', within the bound of ')}`;
  return validResult({ checker: NAME, summary, stats, examined });
}

interface CheckState {
  readonly history: History;
  readonly register: Register;
  readonly options: StalenessOptions;
  readonly findings: Findings;
}

function checkRegister({ history, register, options, findings }: CheckState): Lag[] {
  const explainer = new Explainer(history, register);
  findUnwritten(history, register, (read) =>
    findings.add('unwritten-value', () => explainer.unwritten(read)),
  );
  const lags = lagsOf(history, register);
  const { boundMs = Number.POSITIVE_INFINITY, versions = Number.POSITIVE_INFINITY } = options;
  let isLate = false;
  for (const lag of lags) {
    const described = () => explainer.lag(lag, boundText(options, ''));
    if (lag.lagNs > boundMs * NS_PER_MS) {
      isLate = true;
      findings.add('stale-read', described);
    }
    if (lag.versionsBehind > versions) findings.add('too-many-versions', described);
  }
  if (isLate || boundMs === Number.POSITIVE_INFINITY) return lags;
  const conflict = conflictOf(history, register, boundMs * NS_PER_MS);
  if (conflict !== undefined) {
    findings.add('stale-read', () => explainer.conflict(conflict, boundMs * NS_PER_MS));
  }
  return lags;
}

function findUnwritten(history: History, register: Register, report: (read: number) => void): void {
  const { reads, readVersions, write } = register;
  for (let read = 0; read < reads.length; read++) {
    const version = readVersions[read]!;
    if (version === 0) continue;
    const index = write[version]!;
    if (index === NONE || index > history.pairOf(reads[read]!)) report(read);
  }
}

function notChecked(history: History, [first, ...others]: readonly Register[]): string {
  const { key, twice } = first!;
  const where = key === undefined ? '' : ` of key ${key}`;
  const more = others.length === 0 ? '' : `, and ${counted(others.length, 'more key')} alike`;
  const value = JSON.stringify(history.valueAt(twice));
  return `operation ${twice}${where} writes ${value}, which was written before, so reads are ambiguous${more}`;
}

function measureText({
  behind,
  lagMs,
  versionsBehindMax,
}: {
  behind: number;
  lagMs: { max: number } | null;
  versionsBehindMax: number;
}): string {
  if (lagMs === null) return 'none was provably stale';
  const most = `${lagMs.max} ms and ${counted(versionsBehindMax, 'version')}`;
  return `${behind} provably stale, by up to ${most}`;
}

/** `100 ms and 2 versions`; nothing if there is no bound. */
function boundText({ boundMs, versions }: StalenessOptions, before: string): string {
  const parts = [
    ...(boundMs === undefined ? [] : [`${boundMs} ms`]),
    ...(versions === undefined ? [] : [counted(versions, 'version')]),
  ];
  return parts.length === 0 ? '' : `${before}${parts.join(' and ')}`;
}
