/**
 * How often each workload finds a single defect while a third of the operations are indeterminate. The
 * environment variable BENCH_PARTS selects workloads, and BENCH_CASES sets the number of seeds.
 */
import type { Bench, Row } from './main.ts';
import { sensitivityOf } from './sensitivity/measure.ts';
import { SYSTEMS } from './sensitivity/systems.ts';
import { rowsOf, selected } from './shared/parts.ts';

const SEEDS = Number(process.env.BENCH_CASES ?? 20);

async function row(workload: string): Promise<Row> {
  const kinds = workload.includes('/') ? (['lost', 'repeated'] as const) : undefined;
  const { indeterminateRatio, unknownControls, defects } = await sensitivityOf(workload, SEEDS, kinds);
  const figures: Record<string, number> = {
    indeterminate: Math.round(100 * indeterminateRatio),
    controlUnknown: (100 * unknownControls) / SEEDS,
  };
  for (const [kind, { runs, visible, invalid }] of Object.entries(defects)) {
    figures[kind] = (100 * invalid) / runs;
    if (kind !== 'misreported') figures[`${kind}Visible`] = (100 * visible) / runs;
  }
  return { what: workload, figures };
}

const sensitivity: Bench = {
  about:
    `The percentage of ${SEEDS} seeds that are INVALID with one defect, and in which the defect is visible in ` +
    'any response. The benchmark fails if a control without a defect is INVALID.',
  async measure() {
    if (!Number.isInteger(SEEDS) || SEEDS < 1) throw new RangeError('BENCH_CASES must be a positive integer');
    const parts = Object.keys(SYSTEMS).map((name) => [name, async () => [await row(name)]]);
    return rowsOf(selected(Object.fromEntries(parts)));
  },
};

export default sensitivity;
