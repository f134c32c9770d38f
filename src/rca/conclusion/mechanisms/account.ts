/** When no pattern fits: the last steps that changed any state, without naming a cause. */
import { preventedCallText } from '../../steps/file-steps.ts';
import { appliedAt, isApplied, isSameData, isSameStatement } from './calls.ts';
import { reference, withoutReferences } from './citations.ts';
import { storedText, storedWrite } from './erasure.ts';
import { fileActions, pathOf, siteOfAction } from './files.ts';
import {
  cited,
  clipped,
  crashText,
  failureOf,
  firstOf,
  lineOf,
  nameOf,
  replyOf,
  type Sentences,
  siteOf,
} from './phrases.ts';
import { fileReads, readBack, restoredState } from './restart.ts';
import type { Suspect } from './suspects.ts';

/** File operations that are further apart are probably unrelated. */
const SAME_TASK_NS = 50e6;

export function accountOf(suspects: readonly Suspect[]): Sentences {
  const [first, second, ...rest] = suspects;
  if (first === undefined) return null;
  const crash = crashBetweenFiles(first) ?? firstOf(suspects, restoredState);
  // An account of some writes among many would suggest that these are to blame.
  if (crash !== null || rest.length > 0) return crash;
  return second === undefined ? (intactRow(first) ?? lastWrite(first)) : overlappingWrites(first, second);
}

/** The only crash fell between changes of two files. */
function crashBetweenFiles({ run, observer, trail }: Suspect): Sentences {
  const [crash, ...others] = run.crashes.filter(({ at }) => at < observer.responded);
  if (crash === undefined || others.length > 0 || run.native.has(crash.node)) return null;
  const before = run.actions.slice(0, crash.at).filter(({ node }) => node === crash.node);
  const prevented = before.findLast((action) => action.kind === 'interrupted');
  const written = trail.filter((call) => call.protocol === 'file' && isApplied(call)).map(pathOf);
  const done = fileActions(run, crash.node, -1, crash.at).findLast(
    ({ call, paths, error }) =>
      call === 'rename' || (call === 'unlink' && !error && written.includes(paths[0]!)),
  );
  if (
    !prevented ||
    !done ||
    done.operation !== prevented.operation ||
    prevented.timeNs - done.timeNs > SAME_TASK_NS
  )
    return null;
  const reads = fileReads(run, crash, observer.responded);
  return [
    `${crashText(run, crash)}, after \`${done.call} ${done.paths.join(' to ')}\`${siteOfAction(done)} ` +
      `and before \`${preventedCallText(prevented)}\`${lineOf(prevented.stack)}${reference(run.actions.indexOf(prevented))}.`,
    ...(reads.length > 0 ? [`After its restart, it ${readBack(run, reads)}.`] : []),
  ];
}

/** The row was inserted and then left alone, so the reader's queries say more than the write does. */
function intactRow(suspect: Suspect): Sentences {
  const { run, observer, hasId } = suspect;
  const write = storedWrite(suspect);
  if (!hasId || write?.protocol !== 'sql' || write.command !== 'INSERT') return null;
  const { peer, resource } = write;
  const isChanged = run.calls.some(
    (call) => call.peer === peer && call.answered > write.sent && call.traits?.mayChangeRows,
  );
  const queries = observer.calls.filter(
    (call) => call.kind === 'read' && call.peer === peer && call.resource === resource && call.reply !== '',
  );
  const last = queries.at(-1);
  if (!last || isChanged || run.crashOf(peer, appliedAt(write), observer.responded)) return null;
  // The insert is not marked as a cited step, because it is not to blame.
  const which = queries.length === 1 ? 'its only query' : `the last of its ${queries.length} queries`;
  return [
    `${withoutReferences(storedText(suspect, write))}, and no later statement updated or deleted a row.`,
    `The read got ${replyOf(last)} from ${which} of that table, ${cited(run, last)}.`,
  ];
}

function lastWrite({ run, request, observer, trail }: Suspect): Sentences {
  const last = trail.findLast(
    (call) => call.kind === 'write' && !call.isVoid && !run.requestOf(call)?.isRead,
  );
  if (last === undefined) return null;
  const outcome = isApplied(last) ? '' : `, which ${failureOf(run, last, observer.responded)}`;
  const step = `The last write for ${nameOf(request)} was ${last.node}'s ${cited(run, last)}${outcome}.`;
  const crashes = run.crashes.filter(({ at }) => at > last.sent && at < observer.responded);
  const crash = crashes.find(({ node }) => node === last.node) ?? crashes[0];
  if (crash === undefined) return last.protocol === 'file' ? null : [step];
  const other = run
    .callsOf(crash.node, request.responded, crash.at)
    .findLast((call) => isApplied(call) && !isSameStatement(call, last));
  return [step, `${crashText(run, crash)}${other ? `, after its ${cited(run, other)}` : ''}.`];
}

/** Without any fault, one node handled both requests at the same time, and both wrote to one file. */
function overlappingWrites({ run, request: one }: Suspect, { request: other }: Suspect): Sentences {
  const isConcurrent = one.received < other.responded && other.received < one.responded;
  if (run.faults.length > 0 || one.node !== other.node || !isConcurrent) return null;
  const [first, second] = [one, other]
    .flatMap(({ calls }) => calls.findLast(isApplied) ?? [])
    .sort((a, b) => a.sent - b.sent);
  if (first?.protocol !== 'file' || second === undefined || !isSameData(first, second)) return null;
  return [
    `${one.node} handled ${nameOf(run.requestOf(first)!)} and ${nameOf(run.requestOf(second)!)} concurrently, without any fault.`,
    `The first wrote \`${clipped(first.data)}\` to ${first.resource}${reference(first.sent)}, ` +
      `and then the second wrote \`${clipped(second.data)}\`${siteOf(run, second)}.`,
  ];
}
