/** One checked run or history, as every command hands it to every result format. */

import type { SlowRecovery } from '../../core/liveness/declared-bounds.ts';
import type { RunResult } from '../../core/verdict/run-result.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { type Warned, warningKey, warningsIn, withWarnings } from '../../core/warnings/warning.ts';
import type { RecordedRun, SeedResult } from '../../views/seed.ts';

export interface Case extends Warned {
  /** What was tested: `raft register on sim`. */
  readonly subject: string;
  /** Which of its runs: `seed 7`, or the name of a history file. */
  readonly name: string;
  readonly valid: Verdict;
  readonly reasons: readonly string[];
  /** One of the warnings describes it. */
  readonly slowestRecovery?: SlowRecovery | undefined;
  /** It does not count towards the verdict of the command. */
  readonly isSkipped?: boolean;
  /** Virtual time in the simulator. */
  readonly durationMs: number;
  /** Null if no command reproduces it. */
  readonly reproduce: string | null;
  /** Paths of its directory and its report, if it has them. */
  readonly run: string | null;
  readonly report: string | null;
}

export type CaseFiles = Pick<Case, 'run' | 'report'>;

type Checked = Pick<
  RunResult | SeedResult,
  'scenario' | 'valid' | 'reasons' | keyof Warned | 'slowestRecovery' | 'durationMs' | 'reproduce'
>;

export function caseOf(checked: Checked, files: CaseFiles = { run: null, report: null }): Case {
  const { scenario, valid, reasons, warnings, warningDetails, slowestRecovery, durationMs, reproduce } =
    checked;
  const { target, workload, bug, on, seed } = scenario;
  const subject = `${target} ${workload}${bug === null ? '' : ` with bug ${bug}`} on ${on}`;
  return {
    subject,
    name: `seed ${seed}`,
    valid,
    reasons,
    warnings,
    warningDetails,
    slowestRecovery,
    durationMs,
    reproduce,
    ...files,
  };
}

export function caseOfRun({ result, dir, report }: RecordedRun): Case {
  return caseOf(result, { run: dir, report });
}

/** A case for the command as a whole, where something is missing that no single run shows. */
export function incompleteCase(subject: string, name: string, reasons: readonly string[]): Case {
  return {
    subject,
    name,
    valid: 'unknown',
    reasons,
    durationMs: 0,
    reproduce: null,
    run: null,
    report: null,
  };
}

/** The anomaly, or the reason for an unknown verdict. */
export function whyOf({ reasons }: Case): string {
  return reasons[0] ?? 'no reason was given';
}

/** The reasons, the reproduce command and the files, one per line. */
export function linesOf({ reasons, reproduce, run, report }: Case): string[] {
  return [
    ...reasons,
    ...(reproduce === null ? [] : [`reproduce: ${reproduce}`]),
    ...(run === null ? [] : [`run: ${run}`]),
    ...(report === null ? [] : [`report: ${report}`]),
  ];
}

/** For a format without a place for the whole command: each case gets the warnings that no case has. */
export function withCommonWarnings(cases: readonly Case[], summary: Warned = {}): Case[] {
  const covered = new Set(cases.flatMap(warningsIn).map(warningKey));
  const common = warningsIn(summary).filter(
    (each) => each.code !== 'in-more-cases' && !covered.has(warningKey(each)),
  );
  return cases.map((each) => withWarnings(each, common));
}
