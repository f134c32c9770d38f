/** Merges the shards of a suite into the outcome that one machine would have reached. */
import { existsSync } from 'node:fs';
import { BadInputError } from '../core/errors.ts';
import { copyFiles } from '../store/contained-file.ts';
import { displayPath } from '../text/format.ts';
import type { SuiteError } from '../views/suite.ts';
import type { Context } from './context.ts';
import { createSuite, previousOutcome, type SuiteDirectories } from './suite/directory.ts';
import { kindsOf } from './suite/failure-kind.ts';
import { type FinishedSuite, finish } from './suite/finish.ts';
import { invalidOf } from './suite/outcome.ts';
import { shardText } from './suite/shard.ts';
import {
  type FailureRecord,
  hasEnded,
  SUITE_FILES,
  type SuiteHead,
  SuiteStore,
} from './suite/suite-store.ts';

export interface MergeRequest extends SuiteDirectories {
  /** Directories of the shards; at least one. */
  readonly shards: readonly string[];
}

export async function merge(request: MergeRequest, context: Context): Promise<FinishedSuite> {
  const shards = request.shards.map((dir) => new SuiteStore(dir));
  checkBelongTogether(shards);
  const store = createSuite({ ...shards[0]!.head, shard: null }, request, 'name another');
  try {
    for (const shard of shards) copyShard(store, shard);
    for (const failure of failuresOf(store, shards)) store.addFailure(failure);
    const previous = previousOutcome(request, store);
    return await finish({ store, previous, errors: missing(shards), interrupted: false }, context);
  } finally {
    for (const each of [store, ...shards]) each.close();
  }
}

function copyShard(store: SuiteStore, shard: SuiteStore): void {
  store.addAll(shard.lines);
  if (existsSync(shard.runsDir)) copyFiles(shard.runsDir, store.dir, SUITE_FILES.runs);
}

/** Several shards may have investigated the same kind of failure; the earliest seed counts. */
function failuresOf({ head, lines }: SuiteStore, shards: readonly SuiteStore[]): FailureRecord[] {
  return kindsOf(invalidOf(head.cells, lines)).flatMap(({ id, first }) => {
    const records = shards.flatMap(({ failures }) => failures.get(id) ?? []);
    const best = records.find(({ reproduce }) => reproduce === first.reproduce) ?? records[0];
    return best === undefined ? [] : [best];
  });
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
    const difference = differenceOf(first!.head, head);
    if (difference !== null)
      throw reject(`belongs to a different suite than ${displayPath(first!.dir)}: ${difference}`);
  }
}

/** A difference that would make merged results meaningless. */
function differenceOf(a: SuiteHead, b: SuiteHead): string | null {
  const facts = ({ name, night, shard, provenance, cells }: SuiteHead) => ({
    name,
    night,
    'number of shards': String(shard?.count),
    commit: String(provenance.git),
    tests: JSON.stringify(cells),
  });
  const [of, and] = [facts(a), facts(b)];
  const name = (Object.keys(of) as (keyof typeof of)[]).find((each) => of[each] !== and[each]);
  if (name === undefined) return null;
  return name === 'tests' ? 'its tests differ' : `its ${name} is ${and[name]}, not ${of[name]}`;
}

/** A missing or interrupted shard is an error of the suite, not a verdict on the system. */
function missing(shards: readonly SuiteStore[]): SuiteError[] {
  const { count } = shards[0]!.head.shard!;
  return Array.from({ length: count }, (_, i) => ({ number: i + 1, count })).flatMap((shard) => {
    const store = shards.find(({ head }) => head.shard!.number === shard.number);
    if (store !== undefined && hasEnded(store.dir)) return [];
    const sentence = store === undefined ? 'its results are missing' : 'it did not finish';
    return [{ where: shardText(shard), sentence, reproduce: null }];
  });
}
