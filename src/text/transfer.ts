/** How a simulated failure has fared on a real deployment, as console text and as JSON. */

import path from 'node:path';
import { mergedFailoverNotes, whyNoFailover } from '../core/failover/summary.ts';
import type { TransferForm } from '../core/scenario.ts';
import { type SeedsSummary, summarizeRuns } from '../views/seeds-summary.ts';
import { leadingRun, type RealRun, type Transfer, transferVerdict } from '../views/transfer.ts';
import { labelled, plural } from './format.ts';
import type { TransferJson } from './json/failures.ts';
import type { Painter } from './painter.ts';
import { summaryJson } from './run-json.ts';
import { warningLines } from './warnings.ts';

const OUTCOMES: Readonly<Record<RealRun['outcome'], string>> = {
  same: 'failed in the same way',
  other: 'failed in another way',
  passed: 'passed',
  unknown: 'had an unknown verdict',
};

function formText(form: TransferForm, { isShrunk }: Transfer): string {
  const run = isShrunk ? 'the shrunk run' : 'the simulated run';
  if (form === 'plan') return `the operations and faults of ${run}, in their order`;
  if (form === 'faults') return `the faults of ${run}, under a generated load`;
  return 'the options of the simulated run, with a newly generated load and faults';
}

function outcomeCounts(runs: readonly RealRun[]): Record<RealRun['outcome'], number> {
  const counts = { same: 0, other: 0, passed: 0, unknown: 0 };
  for (const { outcome } of runs) counts[outcome]++;
  return counts;
}

function formRates({ runs }: Transfer): { form: TransferForm; failing: number; runs: number }[] {
  return [...new Set(runs.map(({ form }) => form))].map((form) => {
    const own = runs.filter((each) => each.form === form);
    return { form, failing: outcomeCounts(own).same, runs: own.length };
  });
}

export function realRunLine({ form, outcome, reason, run }: RealRun, number: number): string {
  const { faults } = run.result;
  const effective = faults.filter(({ effectCount, isNegligible }) => effectCount > 0 || isNegligible);
  const effect =
    faults.length === 0 ? '' : `, ${effective.length} of ${plural(faults.length, 'fault')} took effect`;
  return labelled(
    `run ${number}`,
    `${OUTCOMES[outcome]} (with --form ${form}${effect})${reason ? `: ${reason}` : ''}`,
  );
}

export function transferSummary({ runs, on, failure, planned }: Transfer): string {
  const counts = outcomeCounts(runs);
  const others = (['other', 'passed', 'unknown'] as const)
    .filter((outcome) => counts[outcome] > 0)
    .map((outcome) => `${counts[outcome]} ${OUTCOMES[outcome]}`);
  const same = `${counts.same} of ${plural(runs.length, 'run')} on ${on} ${OUTCOMES.same} (${failure.type})`;
  const omitted = runs.length < planned ? [`${planned - runs.length} more did not run`] : [];
  return `${[same, ...others, ...omitted].join('; ')}.`;
}

function caveats({ runs, failure, isObservable }: Transfer): string[] {
  const { same, unknown } = outcomeCounts(runs);
  if (same > 0) return [];
  if (!isObservable)
    return [`Only the simulator can detect ${failure.type}, so a real run can only fail in another way.`];
  if (unknown === runs.length)
    return ['No run reached a verdict, so this result says nothing about the bug.'];
  const { untestedFailover } = mergedFailoverNotes(runs.map(({ run }) => run.result));
  if (untestedFailover !== undefined)
    return [`No run had a failover: ${whyNoFailover(untestedFailover)}.`, 'That does not rule the bug out.'];
  return [
    'That does not rule the bug out: the simulator can choose a timing that is rare in real runs, and ' +
      'clocks that differ between nodes. For more runs, raise --test-count.',
  ];
}

export function summarizeTransfer(transfer: Transfer): SeedsSummary {
  return summarizeRuns(
    transferVerdict(transfer),
    transfer.runs.map(({ run }) => run.result),
  );
}

export function transferLines(transfer: Transfer, paint: Painter): string[] {
  const rates = formRates(transfer).map(({ form, failing, runs }) =>
    labelled(`  ${form}`, `${failing} of ${runs} with ${formText(form, transfer)}`),
  );
  return [
    '',
    transferSummary(transfer),
    ...rates,
    ...caveats(transfer),
    ...warningLines(summarizeTransfer(transfer), paint),
    '',
  ];
}

export function transferJson(transfer: Transfer): TransferJson {
  const { source, runs, ...facts } = transfer;
  const leading = leadingRun(transfer);
  return {
    ...summaryJson(summarizeTransfer(transfer)),
    reasons: [transferSummary(transfer), ...caveats(transfer)],
    replayOf: path.resolve(source),
    ...facts,
    outcomes: outcomeCounts(runs),
    forms: formRates(transfer),
    tests: runs.map(({ run, ...rest }) => ({
      ...rest,
      run: path.resolve(run.dir),
      warnings: run.result.warnings ?? [],
    })),
    run: leading ? path.resolve(leading.dir) : null,
    report: leading?.report ? path.resolve(leading.report) : null,
  };
}
