/**
 * Orders the test files, and divides `npm run test:all` for `--shard`. vitest would deal out files by the
 * hashes of their names, but a few files take most of the time. See docs/reference/tests.md.
 */
import path from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** A file belongs to the first pattern that matches it. Within a shard, files start in this order. */
export const SHARDS: readonly (readonly RegExp[])[] = [
  [/^test\/contract\/bugs\./, /^test\/e2e\/true-witnesses\./],
  [
    /^test\/e2e\/(make-up-faults|determinism)\./,
    /^test\/contract\//,
    /^test\/e2e\/(cut-runs|liveness|search)\./,
  ],
  [/^examples\/(npm|servers)\//, /^test\/node-simulation\/libraries\./],
  [/^test\/e2e\/simulated-findings\./, /^test\/(conformance\/native|native-simulation)\//],
  [/^test\/e2e\/findings\./, /^test\/cluster\//],
  [/^test\/kubernetes\/operator\//, /^test\/kubernetes\//],
  [/^test\/(compose|deployments)\//],
  [/^test\/(cli|suites)\//],
  [/^test\/(e2e|package|compat)\//],
  [/^test\/node-simulation\//, /^test\/conformance\/node\//],
  [/^(src|checkers|reports)\//],
  [/./],
];

/**
 * The longest files of the tiers of `.ci/run`. They start first, so that no core is idle at the end of a
 * tier. A fresh clone has no recorded durations, and vitest would order the files by size.
 */
const LONGEST: readonly RegExp[] = [
  /^test\/(cli\/commands|contract\/(target-runs|bugs))\.test\./,
  /^test\/(package\/install|architecture\/tidy|e2e\/readme-bug|invariants\/\w+)\.integration\./,
  /^test\/(compose\/[\w-]+|deployments\/[\w-]+|cli\/hangs|e2e\/(life-cycle|servers|roles))\.realtime\./,
];

function placeOf(file: string): { readonly shard: number; readonly rank: number } {
  const index = SHARDS.findIndex((patterns) => patterns.some((pattern) => pattern.test(file)));
  return { shard: index + 1, rank: SHARDS[index]!.findIndex((pattern) => pattern.test(file)) };
}

export class ShardSequencer extends BaseSequencer {
  override async shard(files: TestSpecification[]): Promise<TestSpecification[]> {
    const { index, count } = this.ctx.config.shard!;
    if (count !== SHARDS.length) throw new Error(`the tests have ${SHARDS.length} shards, not ${count}`);
    return files.filter((file) => placeOf(this.#nameOf(file)).shard === index);
  }

  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    return sorted.sort((a, b) => this.#rankOf(a) - this.#rankOf(b));
  }

  #rankOf(file: TestSpecification): number {
    const name = this.#nameOf(file);
    if (this.ctx.config.shard !== undefined) return placeOf(name).rank;
    return LONGEST.some((pattern) => pattern.test(name)) ? 0 : 1;
  }

  #nameOf({ moduleId }: TestSpecification): string {
    return path.relative(this.ctx.config.root, moduleId).replaceAll(path.sep, '/');
  }
}
