/** The share of subjects that were found within a CPU budget, and the median time. */
import type { Subject } from './subjects.ts';
import type { HuntResult } from './worker.ts';

export interface Measured {
  readonly subject: Subject;
  readonly result: HuntResult;
}

export function isFound({ foundBy, cpuS }: HuntResult, budgetS: number): boolean {
  return foundBy !== null && cpuS <= budgetS;
}

/** `reasons` explains surviving mutants by id. Those marked `equivalent:` do not count. */
export function summaryLines(
  all: readonly Measured[],
  budgetS: number,
  reasons: Readonly<Record<string, string>>,
): string[] {
  const reasonOf = ({ subject }: Measured) => reasons[subject.mutant?.id ?? ''];
  const counted = all.filter((each) => !reasonOf(each)?.startsWith('equivalent'));
  const timeOf = ({ result }: Measured) => (isFound(result, budgetS) ? result.cpuS : Infinity);
  const times = counted.map(timeOf).sort((a, b) => a - b);
  const found = times.filter(Number.isFinite).length;
  const median = times[Math.floor((times.length - 1) / 2)] ?? Infinity;
  const equivalent = all.length - counted.length;
  const unknown = counted.filter(
    ({ result }) => result.unknown !== undefined && result.isReached !== false,
  ).length;
  return [
    `found ${found} of ${counted.length} (${Math.round((100 * found) / Math.max(1, counted.length))} %) ` +
      `within ${budgetS} CPU s each; median ${median === Infinity ? `over ${budgetS}` : median.toFixed(1)} s` +
      (unknown > 0 ? `; ${unknown} more made the soak unknown` : '') +
      (equivalent > 0 ? `; ${equivalent} equivalent set aside` : ''),
    ...(counted.some(({ result }) => result.isReached !== undefined)
      ? [scoreLine(counted, found + unknown)]
      : []),
    ...all
      .filter((each) => timeOf(each) === Infinity)
      .map((each) => {
        const { unknown, isReached } = each.result;
        const observed = isReached === false ? 'not reached' : unknown && `unknown: ${unknown}`;
        const reason = observed ?? reasonOf(each);
        return `  missed ${each.subject.id} (${each.subject.description})${reason ? `: ${reason}` : ''}`;
      }),
  ];
}

function scoreLine(counted: readonly Measured[], killed: number): string {
  const reached = counted.filter(({ result }) => result.isReached !== false).length;
  const percent = Math.round((100 * killed) / Math.max(1, reached));
  return `mutation score ${percent} %: ${killed} of the ${reached} that were reached made the soak invalid or unknown`;
}
