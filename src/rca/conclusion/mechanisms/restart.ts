/** Compares what a node stored before a crash with what it read back. */
import { type Call, isApplied, isSameData } from './calls.ts';
import { contentOf, erasureText, fileActions, pathOf } from './files.ts';
import { cited, nameOf, replyOf, type Sentences, siteOf, timeOf } from './phrases.ts';
import type { Crash, Recording } from './recording.ts';
import type { Suspect } from './suspects.ts';

const READS_MAX = 2;

export function restoredState({ run, request, observer, trail }: Suspect): Sentences {
  const crash = run.crashes.findLast(
    ({ node, at }) => at < observer.received && trail.some((call) => call.node === node && call.sent < at),
  );
  const write =
    crash && trail.findLast((call) => call.node === crash.node && call.sent < crash.at && isApplied(call));
  if (crash === undefined || write === undefined || !run.hasRestarted(crash.node, crash.at)) return null;
  const crashed = `and ${crash.how} at ${timeOf(run, crash.at)}.`;
  const after = run.callsOf(crash.node, crash.at, observer.responded);
  if (write.protocol !== 'file') {
    const read = after.find((call) => call.kind === 'read' && call.reply !== '' && isSameData(call, write));
    // The observer's own query says nothing about what the node had restored.
    if (read === undefined || (observer.isRead && observer.calls.includes(read))) return null;
    return [
      `For ${nameOf(request)}, ${write.node} ran ${cited(run, write)}, ${crashed}`,
      `After its restart, it got ${replyOf(read)} from ${cited(run, read)}.`,
    ];
  }
  const stored = `For ${nameOf(request)}, ${write.node} wrote ${contentOf(write)} to ${pathOf(write)}${siteOf(run, write)}`;
  const reads = fileReads(run, crash, observer.responded);
  const isRead = reads.some(({ resource }) => resource === write.resource);
  const isTouched = run.actions.some(
    (each, at) =>
      at > crash.at && each.kind === 'file' && each.call === 'read' && each.paths[0] === write.resource,
  );
  if (!isRead && isTouched) return null;
  const again = after.find((call) => isApplied(call) && call.text === write.text && call.data === write.data);
  const erasure = fileActions(run, write.node, write.sent, crash.at).find(
    ({ call, paths, error }) => /^(rename|unlink)$/.test(call) && paths[0] === pathOf(write) && !error,
  );
  const clauses = [
    ...(reads.length > 0 ? [readBack(run, reads, write)] : []),
    // A node cannot read a file that it has deleted, so its recovery is not to blame.
    ...(isRead || erasure?.call === 'unlink' ? [] : [`did not read ${write.resource}`]),
    ...(again && write.change === 'replaces' ? [`wrote the same content again${siteOf(run, again)}`] : []),
  ];
  return [
    `${stored}, ${erasure ? `${erasureText(erasure)}, ` : ''}${crashed}`,
    ...(clauses.length > 0 ? [`After its restart, it ${clauses.join(', and ')}.`] : []),
  ];
}

/** The first read of each file after the crash. */
export function fileReads(run: Recording, { node, at }: Crash, until: number): Call[] {
  const reads = run
    .callsOf(node, at, until)
    .filter(({ protocol, kind, isRejected }) => protocol === 'file' && kind === 'read' && !isRejected);
  return reads.filter((call, i) => reads.findIndex(({ text }) => text === call.text) === i);
}

/** Such as "read `{}` from snapshot and `7` from log". The file of `write` is always among them. */
export function readBack(run: Recording, reads: readonly Call[], write?: Call): string {
  const rankOf = ({ resource }: Call) => Number(resource !== write?.resource);
  const shown = reads.toSorted((a, b) => rankOf(a) - rankOf(b)).slice(0, READS_MAX);
  const parts = reads
    .filter((call) => shown.includes(call))
    .map((call) => `${contentOf(call)} from ${pathOf(call)}${siteOf(run, call)}`);
  return `read ${parts.join(' and ')}`;
}
