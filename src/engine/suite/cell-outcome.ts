/** Which seeds of each cell count, and its verdict apart from the failures that the suite acknowledges. */
import type { Verdict } from '../../core/verdict/verdict.ts';
import type { SuiteCell } from '../../views/suite.ts';
import { verdictOf } from '../verdict.ts';
import { type InvalidLine, isInvalid } from './failure-kind.ts';
import { acknowledgementOf, KNOWN_SEEDS_MAX } from './known.ts';
import type { SuiteHead } from './suite-store.ts';
import type { Triage } from './triage.ts';
import { isError, keyOf, plannedSeeds, type UnitLine, type UnitResult } from './unit.ts';

export interface StoredResults {
  readonly head: SuiteHead;
  readonly lines: readonly UnitLine[];
  readonly triage: Triage;
}

export interface Counted {
  readonly cell: SuiteCell;
  readonly lines: readonly UnitLine[];
}

/** The results of each cell in seed order, up to the first whose failure is not known. */
export function countedOf({ head, lines, triage }: StoredResults): Counted[] {
  const known = new Set(
    triage.examined.flatMap(({ cell, place, isKnown }) => (isKnown ? keyOf(cell, place) : [])),
  );
  const byCell = new Map<string, UnitLine[]>(head.cells.map(({ id }) => [id, []]));
  for (const line of lines) byCell.get(line.cell)?.push(line);
  return head.cells.map((cell) => {
    const own = byCell.get(cell.id)!.toSorted((a, b) => a.place - b.place);
    const end = own.findIndex((line) => isInvalid(line) && !known.has(keyOf(line.cell, line.place)));
    return { cell, lines: end < 0 ? own : own.slice(0, end + 1) };
  });
}

export function resultsIn(lines: readonly UnitLine[]): (UnitLine & UnitResult)[] {
  return lines.filter((line): line is UnitLine & UnitResult => !isError(line));
}

export interface CellVerdict extends Counted {
  /** A seed with only acknowledged failures counts as valid. */
  readonly valid: Verdict;
  readonly reason: string | null;
  /**
   * The seed behind the reason. If only the seeds together lack something, any of them shows it. No seed
   * shows that further seeds are missing.
   */
  readonly witness: UnitLine | undefined;
  /** It ran fewer seeds than planned, because so many had known failures. */
  readonly isCutShort: boolean;
  /** It lacks seeds that its verdict requires. */
  readonly isUnfinished: boolean;
}

export function cellVerdicts(stored: StoredResults, interrupted: boolean): CellVerdict[] {
  const { head } = stored;
  const counted = countedOf(stored);
  const campaign = resultsIn(counted.flatMap(({ lines }) => lines));
  const plannedOf = plannedSeeds(head.cells, head.shard);
  const isAcknowledged = acknowledgedSeeds(stored);
  return counted.map(({ cell, lines }) => {
    const results = resultsIn(lines).map((line) =>
      isInvalid(line) && isAcknowledged(line) ? { ...line, valid: true, causes: [], reasons: [] } : line,
    );
    const planned = plannedOf.get(cell.id) ?? null;
    const isCutShort =
      lines.filter(isInvalid).length >= KNOWN_SEEDS_MAX && lines.length < (planned ?? Infinity);
    const { valid, reasons, skippedSeeds } = verdictOf({
      results,
      errors: lines.filter(isError).map(({ trouble }) => trouble),
      planned: isCutShort ? lines.length : planned,
      interrupted,
      drawsFaults: cell.drawsFaults === true,
      isPartial: head.shard !== null,
      // A regression replays one stored run, which cannot be expected to meet every assertion.
      ...(!cell.isRegression && { campaign }),
    });
    const isUnfinished = !isCutShort && valid === 'unknown' && lines.length < (planned ?? 1);
    const witness =
      results.find(isInvalid) ??
      lines.find(isError) ??
      results.find((each) => each.valid === 'unknown' && !skippedSeeds.includes(each.seed)) ??
      (isUnfinished ? undefined : results[0]);
    return { cell, lines, valid, reason: reasons[0] ?? null, witness, isCutShort, isUnfinished };
  });
}

function acknowledgedSeeds({ head, triage }: StoredResults): (line: InvalidLine) => boolean {
  const accepted = new Set(
    triage.findings.flatMap((each) =>
      acknowledgementOf(each, head.acknowledged) === null ? [] : each.signature,
    ),
  );
  const seeds = triage.examined.filter(
    ({ signatures, isKnown }) => isKnown && signatures.every((each) => accepted.has(each)),
  );
  const keys = new Set(seeds.map(({ cell, place }) => keyOf(cell, place)));
  return ({ cell, place }) => keys.has(keyOf(cell, place));
}
