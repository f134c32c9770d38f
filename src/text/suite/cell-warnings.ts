/** The warnings and kept bounds of a suite's cells. Each line names the cell that its figures belong to. */
import { keptBoundsText } from '../../core/liveness/declared-bounds.ts';
import type { CellOutcome } from '../../views/suite.ts';
import { cellName } from '../../views/suite-names.ts';
import { plural } from '../format.ts';
import { warningKind } from '../warnings.ts';

/** For each kind of warning. More would bury the failures of a large suite. */
const LISTED_MAX = 3;

export function cellWarnings(cells: readonly Pick<CellOutcome, 'id' | 'warnings'>[]): string[] {
  const kinds = new Map<string, Map<string, string>>();
  for (const { id, warnings = [] } of cells) {
    for (const text of warnings) {
      const kind = warningKind(text);
      const byCell = kinds.get(kind) ?? new Map<string, string>();
      if (!byCell.has(id)) kinds.set(kind, byCell.set(id, text));
    }
  }
  return [...kinds.values()].flatMap((byCell) => {
    const texts = new Set(byCell.values());
    if (texts.size === 1 && byCell.size === cells.length) return [...texts];
    const lines = [...byCell].slice(0, LISTED_MAX).map(([id, text]) => `${cellName(id)}: ${text}`);
    const more = byCell.size - lines.length;
    return more === 0
      ? lines
      : [...lines, `the previous warning also applies to ${plural(more, 'more test case')}`];
  });
}

export function keptBoundLines(cells: readonly CellOutcome[]): string[] {
  return cells.flatMap(({ id, keptBounds }) =>
    keptBounds ? `${cellName(id)}: ${keptBoundsText(keptBounds)}` : [],
  );
}
