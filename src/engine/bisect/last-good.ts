/** Finds the latest of a few commits that does not have a failure, with the test that `bisect` applies. */
import { withKillsForPower } from '../../rca/bisect/kills-for-power.ts';
import { SecondOpinion } from '../../rca/bisect/second-opinion.ts';
import { type BisectRequest, withRevisions } from '../bisect.ts';
import type { Context } from '../context.ts';
import { reproductionOf } from '../shrink.ts';

export interface LastGood {
  readonly good: string | null;
  /** The oldest commit that was found to fail. */
  readonly oldestBad: string | null;
  /** Why a commit could not be tested. */
  readonly reason: string | null;
}

/** `stored` is a shrunk run. `commits` are hashes, the latest first; only ancestors of HEAD are run. */
export function lastGoodAmong(
  request: Omit<BisectRequest, 'good'> & { readonly commits: readonly string[] },
  context: Context,
): Promise<LastGood> {
  return withRevisions(request, context, async ({ repository, scratch, samplingOf }) => {
    const bad = await repository.snapshot(scratch);
    let oldestBad = request.commits.includes(bad) ? bad : null;
    const commits: string[] = [];
    for (const commit of request.commits)
      if (commit !== bad && (await repository.isAncestor(commit, 'HEAD'))) commits.push(commit);
    const shallow = 'the repository lacks the commits of earlier nights, as a shallow clone does';
    if (commits.length === 0) return { good: null, oldestBad, reason: shallow };

    const shrunk = reproductionOf(request.stored);
    const { sampler: own, sample } = samplingOf(shrunk, shrunk);
    const killed = withKillsForPower(shrunk);
    const sampler = killed === shrunk ? own : new SecondOpinion(own, samplingOf(killed, killed).sampler);
    const calibration = await sample({ commit: bad }, (run) => sampler.calibrate(run));
    let reason = calibration?.verdict === 'skip' ? calibration.reason : null;
    if (calibration?.verdict !== 'bad')
      return { good: null, oldestBad, reason: reason ?? 'a clean checkout does not fail' };
    let good: string | null = null;
    // Most failures are found in their first night, so the latest commit is tested first.
    for (let [from, end, next] = [0, commits.length, 0]; from < end; next = (from + end) >> 1) {
      const commit = commits[next]!;
      const tested = await sample({ commit }, (run) => sampler.test(run));
      if (tested === null) break;
      if (tested.verdict === 'bad') [oldestBad, from] = [commit, next + 1];
      else end = next;
      if (tested.verdict === 'good') good = commit;
      if (tested.verdict === 'skip') reason = tested.reason;
    }
    return { good, oldestBad, reason };
  });
}
