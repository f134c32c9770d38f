/** Computes the verdict from bound violations and from whether the replicas converged. */
import { type CheckResult, type Examined, withExamined } from '../../src/index.ts';
import { keyPrefix } from '../lib/describe-op.ts';
import { withExcused } from '../lib/excused.ts';
import { type Findings, unknownResult, validResult } from '../lib/findings.ts';
import { counted } from '../lib/wording.ts';
import { type Agreement, describeClasses } from './convergence.ts';
import type { Sweep } from './sweep.ts';

export interface ConclusionInput {
  readonly checker: string;
  readonly sweep: Sweep;
  readonly findings: Findings;
}

export function conclusion({ checker, sweep, findings }: ConclusionInput): CheckResult {
  const { counts, objects, replicas } = sweep;
  const { unknownReasons, tookMs } = agreements(sweep);
  const stats = { objects: objects.size, replicas: replicas.size, ...counts, convergedMs: tookMs };
  const scope = `${counted(counts.acknowledged, 'update')} and ${counted(counts.reads, 'read')} of ${counted(objects.size, 'object')}`;
  const examined: Examined = {
    count: counts.acknowledged > 0 ? counts.reads : 0,
    unit: 'reads',
    ifNone: `no ${counts.reads === 0 ? 'read succeeded' : 'update was acknowledged'}, so there is nothing to check`,
  };
  if (findings.count > 0) {
    const result = findings.result({ checker, scope, stats, examined });
    const [first] = unknownReasons;
    return first === undefined ? result : { ...result, summary: `${result.summary}; ${first}` };
  }
  const [unknownReason, ...others] = unknownReasons;
  if (unknownReason !== undefined) {
    const more = others.length === 0 ? '' : `; and ${counted(others.length, 'more reason')}`;
    return withExamined({ ...unknownResult(checker, `${unknownReason}${more}`), stats }, examined);
  }
  const summary = `${scope}: all within their bounds, replicas agreed within ${tookMs} ms`;
  const total = counts.acknowledged;
  const excused = [...objects.values()].reduce((sum, { check }) => sum + (check.excusedUpdates?.() ?? 0), 0);
  return withExcused(validResult({ checker, summary, stats, examined }), {
    total,
    excused,
    reason: `indeterminate updates could hide the loss of about ${excused} of ${counted(total, 'acknowledged update')}`,
    advice: 'spread the updates over more keys, and use distinct amounts and elements',
    // Replicas that diverge, or that leave their bounds, are found in any case.
    findsLargerErrors: true,
  });
}

/** Reasons for an unknown verdict, and the longest time to convergence (null if the replicas disagree). */
function agreements({ objects, replicas }: Sweep): { unknownReasons: string[]; tookMs: number | null } {
  const unknownReasons: string[] = [];
  let tookMs: number | null = null;
  for (const [key, { convergence, check: checker }] of objects) {
    const agreement = convergence.agreement(replicas);
    if (typeof agreement === 'string') unknownReasons.push(agreement);
    else if (agreement.tookMs === undefined)
      unknownReasons.push(`${keyPrefix(key)}${disagreement(agreement)}`);
    else tookMs = Math.max(tookMs ?? 0, agreement.tookMs);
    const { ambiguous = 0 } = checker;
    if (ambiguous > 0) {
      const what = `${counted(ambiguous, 'value')} ${ambiguous === 1 ? 'was' : 'were'} written more than once`;
      unknownReasons.push(`${keyPrefix(key)}${what}, so reads are ambiguous`);
    }
  }
  return { unknownReasons, tookMs };
}

function disagreement({ classes }: Agreement): string {
  return `the final reads disagree: ${describeClasses(classes)}`;
}
