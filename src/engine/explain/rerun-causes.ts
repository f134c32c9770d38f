/**
 * Chooses the rerun that an explanation describes. The calls of a failing rerun do not always show the cause,
 * and the search deletes most reruns, so the latest one that has shown it stays in memory.
 */
import type { Explained } from '../../views/explained.ts';
import type { ExplainedRun } from '../../views/report.ts';

export interface DescribedRun {
  readonly cause: Explained['cause'];
  /** Undefined for the original run. */
  readonly rerun?: ExplainedRun;
}

export class RerunCauses {
  readonly #original: DescribedRun;
  #diagnosed: DescribedRun | undefined;

  constructor(original: DescribedRun) {
    this.#original = original;
  }

  /** Returns true if this rerun is the first run of all to show the cause. */
  add(failing: DescribedRun): boolean {
    if (!showsCause(failing) || showsCause(this.#original)) return false;
    const isFirst = this.#diagnosed === undefined;
    this.#diagnosed = failing;
    return isFirst;
  }

  /** `last` is the stored rerun of the smallest schedule, or the original run if there is none. */
  best(last: DescribedRun): DescribedRun {
    return showsCause(last) ? last : (this.#diagnosed ?? last);
  }
}

function showsCause({ cause: { diagnosis } }: DescribedRun): boolean {
  return diagnosis !== undefined && diagnosis.stage !== 'unknown';
}
