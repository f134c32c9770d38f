/**
 * Starts the longest files first, so that no core is idle at the end of a tier. A fresh clone has no recorded
 * durations, and vitest would order the files by size.
 */
import path from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

const LONGEST: readonly RegExp[] = [
  /^test\/(cli\/commands|contract\/(target-runs|bugs))\.test\./,
  /^test\/(package\/install|architecture\/tidy|e2e\/readme-bug|invariants\/\w+)\.integration\./,
  /^test\/(compose\/[\w-]+|deployments\/[\w-]+|cli\/hangs|e2e\/(life-cycle|servers|roles))\.realtime\./,
  /\.nightly\./,
];

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    return sorted.sort((a, b) => this.#rankOf(a) - this.#rankOf(b));
  }

  #rankOf({ moduleId }: TestSpecification): number {
    const name = path.relative(this.ctx.config.root, moduleId).replaceAll(path.sep, '/');
    return LONGEST.some((pattern) => pattern.test(name)) ? 0 : 1;
  }
}
