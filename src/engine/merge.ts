/** Merges the shards of a suite into the outcome that one machine would have reached. */
import { existsSync } from 'node:fs';
import { BadInputError } from '../core/errors.ts';
import { SUITE_FILES } from '../core/runs-layout.ts';
import { copyFiles } from '../store/contained-file.ts';
import { displayPath } from '../text/format.ts';
import type { SuiteError } from '../views/suite.ts';
import type { Context } from './context.ts';
import { createSuite, openBaseline, type SuiteDirectories } from './suite/directory.ts';
import { type FinishedSuite, finish } from './suite/finish.ts';
import { differenceOf } from './suite/resume.ts';
import { shardText } from './suite/shard.ts';
import { hasEnded, SuiteStore } from './suite/suite-store.ts';

export interface MergeRequest extends SuiteDirectories {
  /** Directories of the shards; at least one. */
  readonly shards: readonly string[];
}

export async function merge(request: MergeRequest, context: Context): Promise<FinishedSuite> {
  const shards = request.shards.map((dir) => new SuiteStore(dir));
  checkBelongTogether(shards);
  const errors = incomplete(shards);
  const head = { ...shards[0]!.head, shard: null, lineCount: 0, lacksShards: errors.length > 0 };
  const store = createSuite(head, request, 'name another');
  try {
    for (const shard of shards) copyShard(store, shard);
    store.addTriage(...shards.map(({ triage }) => triage));
    const previous = openBaseline(request, store, shards);
    const records = shards.flatMap((shard) => shard.records);
    return await finish({ store, previous, records, errors, interrupted: false }, context);
  } finally {
    for (const each of [store, ...shards]) each.close();
  }
}

function copyShard(store: SuiteStore, shard: SuiteStore): void {
  store.addAll(shard.lines);
  if (existsSync(shard.runsDir)) copyFiles(shard.runsDir, store.dir, SUITE_FILES.runs);
}

function checkBelongTogether(shards: readonly SuiteStore[]): void {
  const [first] = shards;
  const numbers = new Map<number, string>();
  for (const { dir, head } of shards) {
    const reject = (what: string) => new BadInputError('not-a-shard', `${displayPath(dir)} ${what}`);
    if (head.shard === null) throw reject('is a whole suite, not a shard: it was run without --shard');
    const other = numbers.get(head.shard.number);
    if (other !== undefined)
      throw reject(`is ${shardText(head.shard)}, and so is ${displayPath(other)}; leave one out`);
    numbers.set(head.shard.number, dir);
    const { count } = first!.head.shard!;
    const difference =
      differenceOf(first!.head, head) ??
      (head.shard.count === count ? null : `its number of shards is ${head.shard.count}, not ${count}`);
    if (difference !== null)
      throw reject(`belongs to a different suite than ${displayPath(first!.dir)}: ${difference}`);
  }
}

/** A missing, interrupted or damaged shard leaves the verdict unknown at best. */
function incomplete(shards: readonly SuiteStore[]): SuiteError[] {
  const { count } = shards[0]!.head.shard!;
  return Array.from({ length: count }, (_, i) => ({ number: i + 1, count })).flatMap((shard) => {
    const sentence = whyIncomplete(shards.find(({ head }) => head.shard!.number === shard.number));
    return sentence === null ? [] : [{ where: shardText(shard), sentence, reproduce: null, isShard: true }];
  });
}

function whyIncomplete(shard: SuiteStore | undefined): string | null {
  if (shard === undefined) return 'its results are missing';
  try {
    return shard.damage() ?? (hasEnded(shard.dir) ? null : 'it did not finish');
  } catch (thrown) {
    // A damaged outcome must not hide the failures of the other shards.
    if (thrown instanceof BadInputError) return thrown.message;
    throw thrown;
  }
}
