/** Results as Markdown: failures first, each with its reproduce command. */

import { mergedRecoveryNotes, type RecoveryNotes } from '../../core/liveness/declared-bounds.ts';
import { slowRecoveryText } from '../../core/liveness/recovery-text.ts';
import type { Warned } from '../../core/warnings/warning.ts';
import { warningsBesideSlowRecovery } from '../../views/run-warnings.ts';
import { mergedWarnings } from '../../views/seeds-summary.ts';
import { grouped, plural, verdictWord } from '../format.ts';
import { qualifiedVerdict } from '../warnings.ts';
import { type Case, whyOf } from './case.ts';
import { fenced, inert } from './markdown-text.ts';

/** Further cases are only counted. */
const SHOWN_MAX = 10;
const MARKS = { true: '✅', false: '❌', unknown: '❔' } as const;

/** Without a summary, as for several history files, the warnings are those of the cases. */
export function markdownOf(cases: readonly Case[], summary?: Warned & RecoveryNotes): string {
  const failed = cases.filter(({ valid }) => valid === false);
  const unknown = cases.filter(({ valid, isSkipped }) => valid === 'unknown' && !isSkipped);
  const worst = failed[0] ?? unknown[0] ?? cases.find(({ isSkipped }) => !isSkipped);
  if (worst === undefined) return '### faultline: nothing was checked\n';
  const shown = [...failed, ...unknown].slice(0, SHOWN_MAX);
  const left = failed.length + unknown.length - shown.length;
  const warnings = summary
    ? warningsBesideSlowRecovery(summary)
    : mergedWarnings(cases.map((each) => ({ name: each.name, warnings: warningsBesideSlowRecovery(each) })));
  const parts = [
    `### ${markOf(worst)} ${qualifiedVerdict(worst.valid, cases)}: ${inert(worst.subject)}`,
    sumOf(cases),
    ...slowRecoveryParts(summary ?? mergedRecoveryNotes(cases)),
    ...warnings.map(({ message }) => `⚠️ **Warning**: ${inert(message)}`),
    ...shown.map(detailsOf),
    ...(left === 0 ? [] : [`and ${grouped(left)} more`]),
  ];
  return `${parts.join('\n\n')}\n`;
}

export function slowRecoveryParts({ slowestRecovery: slow }: RecoveryNotes): string[] {
  return slow ? [`⚠️ **Warning**: ${inert(slowRecoveryText(slow))}`, fenced(slow.reproduce)] : [];
}

function sumOf(cases: readonly Case[]): string {
  const counts = ([false, 'unknown', true] as const)
    .map((verdict) => [cases.filter(({ valid }) => valid === verdict).length, verdict] as const)
    .filter(([count]) => count > 0)
    .map(([count, verdict]) => `${grouped(count)} ${verdictWord(verdict).toLowerCase()}`);
  return `${plural(cases.length, 'run')}: ${counts.join(', ')}`;
}

function detailsOf(each: Case): string {
  const { name, reproduce, report, run } = each;
  const where = report ?? run;
  return [
    `${markOf(each)} **${inert(name)}**: ${inert(whyOf(each))}`,
    ...(reproduce === null ? [] : [fenced(reproduce)]),
    ...(where === null ? [] : [`${report === null ? 'Run' : 'Report'}: ${inert(where)}`]),
  ].join('\n\n');
}

/** The emoji of a verdict. */
export function markOf({ valid }: Pick<Case, 'valid'>): string {
  return MARKS[String(valid) as keyof typeof MARKS];
}
