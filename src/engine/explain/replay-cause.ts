/** What the observed replay of a shrunk run says about its failure. `explain` and suites both use it. */
import type { Catalog } from '../../catalog.ts';
import { nodesOfScenario } from '../../core/scenario.ts';
import { type ConclusionInput, conclusionOf } from '../../rca/conclusion/conclusion.ts';
import { lostDiagnosis } from '../../rca/conclusion/mechanisms/lost-diagnosis.ts';
import { diagnose } from '../../rca/conclusion/mechanisms/mechanism.ts';
import { diagnosisSentences } from '../../rca/conclusion/wording/diagnosis.ts';
import {
  conclusionOfCopies,
  isDecisive,
  repeatedReadSentences,
  supersedes,
} from '../../rca/copies/conclusion.ts';
import { inMinimalRunWithoutFaults } from '../../rca/copies/finding.ts';
import { keyActionsOf } from '../../rca/copies/key-actions.ts';
import { pictureOf } from '../../rca/copies/picture.ts';
import { type Explanation, NOT_MEASURED } from '../../rca/explain.ts';
import { firstViolationOf } from '../../text/explain/first-violation.ts';
import type { Explained } from '../../views/explained.ts';
import type { Shrinking } from '../../views/shrinking.ts';
import { siteLocator } from './followed-replay.ts';
import { type ObservedReplay, timelinesOf, unshrunkRun } from './observed-replay.ts';

/** Reports look things up by these, and a password may be a word such as `postgres`. */
export const NAME_FIELDS: readonly string[] = [
  'kind',
  'detail',
  'emphasis',
  'mishap',
  'lanes',
  'node',
  'hit',
  'down',
  'address',
  'file',
  'stage',
  'defect',
  'state',
  'from',
  'to',
  'nodes',
];

/** Undefined if the replay has not failed. */
export function conclusionInputOf(
  { smallest, isMinimal }: Pick<Shrinking, 'smallest' | 'isMinimal'>,
  replay: ObservedReplay,
): ConclusionInput | undefined {
  const { history, lines: logs, faults, outages, results, anomaly, messages, events, actions } = replay;
  const nodes = nodesOfScenario(smallest.scenario);
  const facts = { history, logs, faults, outages, results, nodes, messages, events, actions, isMinimal };
  const origin = { unshrunk: unshrunkRun(replay), shrunkNodeCount: replay.shrunkNodeCount };
  return anomaly && { ...facts, ...origin, anomaly, isShrunk: true, isSimulated: true };
}

export async function causeOfReplay(
  shrunk: Pick<Shrinking, 'smallest' | 'pairs' | 'isMinimal'>,
  replay: ObservedReplay,
  explanation: Explanation,
  catalog: Catalog,
  signal?: AbortSignal,
): Promise<Omit<Explained['cause'], 'summary' | 'findings' | 'curve'>> {
  const { faults, results, anomaly, finding } = replay;
  const run = conclusionInputOf(shrunk, replay);
  const unshrunk = unshrunkRun(replay);
  const diagnosis = run && diagnose(run);
  const known = isDecisive(finding, diagnosis) ? finding : undefined;
  const decisive =
    known && shrunk.isMinimal && faults.length === 0 ? inMinimalRunWithoutFaults(known) : known;
  const keyActions = decisive && keyActionsOf(decisive);
  const timelines = await timelinesOf(shrunk, replay, explanation, catalog, signal, keyActions);
  const evidence = {
    ...(timelines.steps && { steps: timelines.steps }),
    leaderships: replay.leaderships,
    ...(explanation !== NOT_MEASURED && { explanation }),
  };
  const input = run && { ...run, ...evidence };
  const original = unshrunk?.anomaly && lostDiagnosis({ ...unshrunk, anomaly: unshrunk.anomaly }, input);
  const ofCopies = input && decisive && conclusionOfCopies(input, decisive, siteLocator());
  const cause = {
    ...(ofCopies ?? {
      conclusion: input === undefined ? [] : conclusionOf(input, repeatedReadSentences(finding, diagnosis)),
      ...(diagnosis && { diagnosis: { stage: diagnosis.stage, defect: diagnosis.defect } }),
    }),
    ...(finding && { copies: pictureOf(finding, faults) }),
    ...(original &&
      !(decisive && supersedes(decisive, original)) && { originalConclusion: diagnosisSentences(original) }),
    firstViolation: firstViolationOf(results),
    ...(anomaly && { anomaly: anomaly.message }),
    ...(anomaly?.extent && { extent: anomaly.extent }),
    ...timelines,
  };
  return replay.mask.excerpts(cause, NAME_FIELDS);
}
