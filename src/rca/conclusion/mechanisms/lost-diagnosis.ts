/**
 * What shrinking says about the cause of the original run. Shrinking is an experiment: if the run fails in
 * the same way without a step that the cause cites, that step was a coincidence.
 */
import { anomalyTraits } from '../../../core/verdict/anomaly-traits.ts';
import { type Call, isUnsuccessful } from './calls.ts';
import type { CauseEvent, Diagnosis } from './diagnosis.ts';
import { diagnose, isOtherCause, type MechanismInput, recordingOf } from './mechanism.ts';
import type { Recording, Request } from './recording.ts';

/** The cause of the original run, unless the shrunk run shows it too or refutes it. */
export function lostDiagnosis(
  original: MechanismInput,
  shrunk: MechanismInput | undefined,
): Diagnosis | undefined {
  const [found, own] = [diagnose(original), shrunk && diagnose(shrunk)];
  if (found === undefined || !isOtherCause(found, own)) return undefined;
  if (!shrunk?.actions?.length) return found;
  // Shrinking keeps the very error of a crash, so a cause that is no longer right before it was not needed.
  if (anomalyTraits(shrunk.anomaly).symptom === 'exit') return undefined;
  // Two bugs may lead to one wrong result.
  if (own !== undefined && own.stage !== 'unknown') return found;
  const [before, after] = [original, shrunk].map((run) => recordingOf({ ...run, actions: run.actions! }));
  return hasSurvived(found, before!, after!) ? found : undefined;
}

/** Shrinking changes values, times and nodes, so steps are compared by their kind. */
function hasSurvived({ events, main, operation }: Diagnosis, before: Recording, after: Recording): boolean {
  const indices = new Set([operation, ...events.map((event) => event.operation)].map((each) => each?.index));
  const cited = before.requests.filter(({ index }) => indices.has(index));
  const countOf = (f: string, requests: readonly Request[]): number =>
    requests.filter((each) => each.f === f).length;
  return (
    cited.every(({ f }) => countOf(f, after.requests) >= countOf(f, cited)) &&
    events.every((event) => hasCounterpart(event, event === main, before, after))
  );
}

function hasCounterpart(event: CauseEvent, isMain: boolean, before: Recording, after: Recording): boolean {
  switch (event.kind) {
    case 'call':
    case 'reply': {
      const call = before.calls.find(({ sent }) => sent === event.action)!;
      // A call that succeeds in the shrunk run cannot be the error that has caused its failure.
      const isAlike = (each: Call): boolean =>
        each.shape === call.shape && (!isMain || !isUnsuccessful(call) || isUnsuccessful(each));
      return after.calls.some(isAlike);
    }
    case 'file': {
      const { call, error } = before.fileActionAt(event.action);
      return after.actions.some((each) => each.kind === 'file' && each.call === call && each.error === error);
    }
    case 'crash':
      return after.crashes.length > 0;
    case 'loss':
      return after.actions.some((each) => each.kind === 'power-loss' && each.losses.length > 0);
    case 'disconnect':
      return [...after.connections.values()].some(({ ending }) => ending !== undefined);
    default:
      return true;
  }
}
