/** The warnings, kept bounds and failovers of a suite's cells. Each line names the cell of its figures. */

import { failoverText } from '../../core/failover/summary.ts';
import { keptBoundsText } from '../../core/liveness/declared-bounds.ts';
import { type Warning, warning, warningKey } from '../../core/warnings/warning.ts';
import type { CellOutcome } from '../../views/suite.ts';
import { cellName } from '../../views/suite-names.ts';

/** For each kind of warning. More would bury the failures of a large suite. */
const LISTED_MAX = 3;

export function cellWarnings(
  cells: readonly { readonly id: string; readonly warnings: readonly Warning[] }[],
): Warning[] {
  const kinds = new Map<string, Map<string, Warning>>();
  for (const { id, warnings } of cells) {
    for (const each of warnings) {
      const byCell = kinds.get(warningKey(each)) ?? new Map<string, Warning>();
      if (!byCell.has(id)) kinds.set(warningKey(each), byCell.set(id, each));
    }
  }
  return [...kinds.values()].flatMap((byCell) => {
    const [first, ...others] = [...byCell.values()] as [Warning, ...Warning[]];
    if (byCell.size === cells.length && others.every(({ message }) => message === first.message))
      return first;
    const listed = [...byCell]
      .slice(0, LISTED_MAX)
      .map(([id, each]) => ({ ...each, message: `${cellName(id)}: ${each.message}` }));
    const cases = byCell.size - listed.length;
    return cases === 0 ? listed : [...listed, warning('in-more-cases', { subject: first.code, cases })];
  });
}

export function cellFailoverLines(cells: readonly CellOutcome[]): string[] {
  return cells.flatMap(({ id, failoverSummary }) =>
    failoverSummary ? `${cellName(id)}: ${failoverText(failoverSummary)}` : [],
  );
}

export function keptBoundLines(cells: readonly CellOutcome[]): string[] {
  return cells.flatMap(({ id, keptBounds }) =>
    keptBounds ? `${cellName(id)}: ${keptBoundsText(keptBounds)}` : [],
  );
}
