/** docs/mutation-score.md, from all results that there are. */
import type { MutantResult } from './mechanical.ts';
import type { CorrectResult, PlantedResult, ReplayResult } from './planted.ts';

export interface Results {
  readonly planted: readonly PlantedResult[];
  readonly correct: readonly CorrectResult[];
  readonly replays: readonly ReplayResult[];
  readonly mutants: readonly MutantResult[];
  /** Survivors that somebody has looked at: by place and change, why they survive. */
  readonly reasons: Readonly<Record<string, string>>;
}

const HEAD = `# Mutation score

How well the checkers and workloads notice mistakes, measured by \`npm run mutants\`, which writes this page.
`;

export function pageOf(results: Results): string {
  return `${[HEAD, ...plantedPart(results), ...mutantPart(results)].join('\n').trimEnd()}\n`;
}

function table(head: readonly string[], rows: readonly (readonly (string | number)[])[]): string {
  const line = (cells: readonly (string | number)[]) =>
    `| ${cells.map((cell) => String(cell).replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line), ''].join('\n');
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

function plantedPart({ planted, correct, replays }: Results): string[] {
  const targets = [...new Set([...planted, ...correct, ...replays].map(({ target }) => target))].sort();
  const rows = targets.map((target) => {
    const bugs = planted.filter((each) => each.target === target);
    const runs = correct.filter((each) => each.target === target);
    const pairs = replays.filter((each) => each.target === target);
    return [
      `\`${target}\``,
      `${bugs.filter(({ isCaught }) => isCaught).length} of ${bugs.length}`,
      sum(runs.map(({ seeds }) => seeds)),
      sum(runs.map(({ alarms }) => alarms.length)),
      sum(runs.map(({ unknown }) => unknown)),
      sum(pairs.map(({ seeds }) => seeds)),
      sum(pairs.map(({ different }) => different.length)),
    ];
  });
  const missed = planted.filter(({ isCaught }) => !isCaught);
  const alarms = correct.flatMap((each) => each.alarms);
  const others = replays.flatMap((each) => each.different);
  return [
    '## Planted bugs, and false alarms',
    '',
    'A bug is caught when the checker that it names finds it within its seeds. The correct targets run all their',
    'workloads under faults that each seed draws anew; whatever is called invalid there is a false alarm, or a bug of ours.',
    'A seed is 10 s of faults and 10 s of recovery, at 50 operations a second.',
    'Some are run a second time, in another process, and must have the same trace hash.',
    '',
    table(
      ['Target', 'Bugs caught', 'Seeds of the correct one', 'Invalid', 'Unknown', 'Run twice', 'Different'],
      rows,
    ),
    ...missed.map(({ target, bug, seeds }) => `- not caught: \`${bug}\` of \`${target}\`, in ${seeds} seeds`),
    ...alarms.map((command) => `- invalid: \`${command}\``),
    ...others.map((command) => `- not the same when it was run again: \`${command}\``),
    ...(missed.length + alarms.length + others.length > 0 ? [''] : []),
    '### How long it takes',
    '',
    table(
      ['Bug', 'Seeds', 'Simulated time', 'Checker'],
      planted
        .filter(({ isCaught }) => isCaught)
        .map(({ target, bug, seeds, ownMs, caughtBy }) => [
          `\`${target}\` \`${bug}\``,
          seeds,
          `${Math.round(ownMs / 1000)} s`,
          `\`${caughtBy}\``,
        ]),
    ),
  ];
}

function mutantPart({ mutants, reasons }: Results): string[] {
  const targets = [...new Set(mutants.map(({ target }) => target))].sort();
  const reasonOf = ({ place, what }: MutantResult) => reasons[`${place} ${what}`];
  const isEquivalent = (mutant: MutantResult) => reasonOf(mutant)?.startsWith('equivalent') === true;
  const rows = targets.map((target) => {
    const own = mutants.filter((each) => each.target === target);
    const tried = own.filter((each) => each.isReached);
    const noticed = tried.filter(({ noticedBy }) => noticedBy !== null).length;
    const equivalent = tried.filter(isEquivalent).length;
    const score = Math.round((100 * noticed) / Math.max(1, tried.length - equivalent));
    return [`\`${target}\``, own.length, own.length - tried.length, noticed, equivalent, `${score} %`];
  });
  const survivors = mutants.filter((each) => each.isReached && each.noticedBy === null);
  return [
    '## Mutants that nobody planted',
    '',
    'A sample of small changes to the code of each target: a boundary moved, a condition turned round, a call left out.',
    'Each is tried by the soak of a correct target, with all workloads. The score is the share of those that were noticed,',
    'of all that a workload reaches and that change what the program does.',
    '',
    table(['Target', 'Mutants', 'Not reached', 'Noticed', 'Equivalent', 'Score'], rows),
    ...(survivors.length === 0 ? [] : ['### Survivors', '']),
    ...(survivors.length === 0
      ? []
      : [
          table(
            ['Place', 'Change', 'Line', 'Changes runs', 'Why'],
            survivors.map((each) => [
              each.place,
              each.what,
              `\`${each.line}\``,
              each.changesRuns ? 'yes' : 'no',
              reasonOf(each) ?? 'nobody has looked at it yet',
            ]),
          ),
        ]),
  ];
}
