/** Reads the history that an earlier night has left, whether that night finished or was interrupted. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { BadInputError } from '../../core/errors.ts';
import { displayPath } from '../../text/format.ts';
import { type Baseline, baselineOf } from './baseline.ts';
import { outcomeOf } from './outcome.ts';
import { hasEnded, holdsSuite, readHead, readOutcome, SuiteStore } from './suite-store.ts';

/** For `--previous`. An empty directory stands for the first night, so that one script serves every night. */
export function baselineIn(dir: string): Baseline | null {
  const outcome = readOutcome(dir);
  if (outcome !== null) return baselineOf(outcome, dir);
  if (holdsSuite(dir)) {
    const store = new SuiteStore(dir);
    const previous = store.readBaseline();
    return afterInterrupted(store, previous) ?? previous;
  }
  if (existsSync(dir) && statSync(dir).isDirectory() && readdirSync(dir).length === 0) return null;
  throw new BadInputError('no-such-suite', `--previous: ${displayPath(dir)} holds no suite`);
}

/** `dirs` are suite directories, the latest first. */
export function latestBaselineAmong(dirs: readonly string[], name: string): Baseline | null {
  const isOwn = (dir: string): boolean => {
    const head = readHead(dir);
    return head.name === name && head.shard === null;
  };
  const finished = dirs.find((dir) => hasEnded(dir) && isOwn(dir));
  const later = finished === undefined ? dirs : dirs.slice(0, dirs.indexOf(finished));
  let baseline = finished === undefined ? null : baselineIn(finished);
  for (const dir of later.toReversed()) {
    try {
      if (isOwn(dir)) baseline = afterInterrupted(new SuiteStore(dir), baseline) ?? baseline;
    } catch (thrown) {
      // A night that was killed may have left damaged files, which must not stop all later nights.
      if (!(thrown instanceof BadInputError)) throw thrown;
    }
  }
  return baseline;
}

/** Null if the night has found no failure. It then adds nothing to the history. */
function afterInterrupted(store: SuiteStore, earlier: Baseline | null): Baseline | null {
  // The retries of the night refer to the history that it started with.
  const previous = store.readBaseline() ?? earlier;
  const outcome = outcomeOf(store, { previous, records: store.records, errors: [], interrupted: true });
  return outcome.failures.length === 0 ? null : baselineOf(outcome, store.dir);
}
