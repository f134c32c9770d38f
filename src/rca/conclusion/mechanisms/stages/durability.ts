/** The stages around a crash: whether the data was durable before it, and was restored after it. */
import { appliedAt, type Call, decidingCall, isApplied, NEVER } from '../calls.ts';
import type { Diagnosis } from '../diagnosis.ts';
import {
  callEvent,
  crashEvent,
  diagnosis,
  eventAt,
  fileEvent,
  type Optional,
  responseEvent,
} from '../events.ts';
import { type Copy, erases, followedCopy, hasSurvived } from '../file-copies.ts';
import { firstOf, type Journey, representative } from '../journey.ts';
import type { Crash, Recording } from '../recording.ts';
import { mayBeMissed, mentions } from '../suspects.ts';

/** Of the rewrites of a file, only the last ones can still exist at a crash. */
const REWRITES_MAX = 6;

export function durable(journey: Journey): Diagnosis | undefined {
  if (!mayBeMissed(journey)) return undefined;
  const writes = journey.hops.filter(({ protocol }) => protocol === 'file');
  return firstOf(writes, (write) => lostFile(journey, write)) ?? lostByHolder(journey);
}

/** The write, and the later rewrites and snapshots that may contain its data. */
function copiesOf({ run, hasId, request }: Journey, write: Call, until: number): Copy[] {
  // A sum contains an update without showing its value, and long or binary data is not searched.
  const mayContain = (call: Call): boolean =>
    !hasId || mentions(call, request.value) || call.isDataCut === true;
  const rewrites = run
    .callsOf(write.node, write.sent, until)
    .filter(
      (call) =>
        call.protocol === 'file' &&
        isApplied(call) &&
        (hasId || call.change === 'replaces') &&
        mayContain(call),
    );
  return [write, ...rewrites.slice(-REWRITES_MAX)].map(({ sent }) => followedCopy(run, sent, until));
}

/** After some crash, the node had no file with the data any more. */
function lostFile(journey: Journey, write: Call): Diagnosis | undefined {
  const { run, request, observer } = journey;
  const crashes = run.crashes.filter(
    ({ node, at }) => node === write.node && at > write.sent && at < observer.responded,
  );
  const horizons = crashes.map((crash) => ({
    crash,
    until: Math.min(run.nextStart(crash), observer.responded),
  }));
  return firstOf(
    [...horizons, ...horizons.slice(-1).map(({ crash }) => ({ crash, until: observer.responded }))],
    ({ crash, until }) => {
      const copies = copiesOf(journey, write, until);
      const [own, last] = [copies[0]!, copies.at(-1)!];
      const stored = callEvent(run, write);
      if (copies.some(hasSurvived) && (journey.hasId || own.loss === undefined)) return undefined;
      if (own.loss !== undefined) {
        const isAboutName =
          own.rename !== undefined &&
          (own.rename.at > write.sent || (own.loss.kind === 'loss' && own.loss.what === 'rename'));
        const isSynced = run.fileWrites.some(({ order, synced }) => order === write.sent && synced);
        const rename = isAboutName && fileEvent(run, own.rename!.at);
        return diagnosis(['durable', 'missing'], request, [
          ...(isSynced ? [rename, stored] : [stored, rename]),
          responseEvent(run, request),
          crashEvent(run, crash),
          own.loss,
        ]);
      }
      const erasure = copies
        .flatMap((copy) => copy.erasure ?? [])
        .sort((a, b) => a.at - b.at)
        .at(-1)!;
      // The data was left out of whatever the node wrote in place of the erased file.
      const snapshot = run
        .callsOf(write.node, -1, crash.at)
        .findLast(
          (call) =>
            call.protocol === 'file' &&
            isApplied(call) &&
            call.change === 'replaces' &&
            (call.resource !== write.resource || (call.sent > last.write.at && erasure.call === 'rename')),
        );
      if (last.loss === undefined && (erasure.at > crash.at || snapshot !== undefined))
        return diagnosis(['retained', 'missing'], request, [
          fileEvent(run, erasure.at),
          stored,
          erasure.at < crash.at && callEvent(run, snapshot!),
          crashEvent(run, crash),
        ]);
      return diagnosis(['durable', 'out-of-order'], request, brokenRewrite(run, erasure.at, last, crash));
    },
  );
}

/** The erasure of a file's old content, and why `last` did not take its place. */
export function brokenRewrite(
  run: Recording,
  erased: number,
  last: Copy | undefined,
  crash: Crash,
): Optional[] {
  const failed = run
    .fileActions(crash.node, erased, crash.at)
    .find(({ error, call }) => error && call === 'write');
  const replacement = last?.loss === undefined ? [failed] : [last.write, last.rename];
  return [
    fileEvent(run, erased),
    ...replacement.map((each) => each && fileEvent(run, each.at)),
    crashEvent(run, crash),
    last?.loss,
  ];
}

/** The last node that had the data crashed, and no write of that node since had survived. */
function lostByHolder(journey: Journey): Diagnosis | undefined {
  const { run, request, observer, hops, arrival, hasId } = journey;
  const write =
    arrival ?? hops.findLast((call) => appliedAt(call) < observer.received && call.change !== 'removes');
  if (write === undefined ? hops.length > 0 : write.protocol === 'file' || write.change === 'takes')
    return undefined;
  const {
    peer: holder,
    received,
    answered,
  } = write ? decidingCall(write) : { ...request, peer: request.node, answered: request.responded };
  const crash = run.crashOf(holder, answered, observer.responded);
  if (crash === undefined) return undefined;
  const mayCarry = (call: Call): boolean =>
    call.kind !== 'read' &&
    call.received !== NEVER &&
    (!hasId || mentions(call, request.value) || call.isDataCut === true);
  const outputs = run.callsOf(holder, received, crash.at).filter(mayCarry);
  if (outputs.some((call) => call.protocol !== 'file' && (write === undefined || call.kind === 'write')))
    return undefined;
  const files = run.fileWrites.filter(
    ({ node, order }) =>
      node === holder &&
      order > received &&
      order < crash.at &&
      (run.native.has(holder) || outputs.some(({ sent }) => sent === order)),
  );
  const lost = files.find((each) => (each.lost?.order ?? NEVER) < observer.responded);
  // A node may write the data of several requests at once, and so outside this request's turn.
  const batch = outputs.find(({ sent }) => sent === lost?.order);
  const ofBatch = batch && lostFile(journey, batch);
  if (ofBatch !== undefined) return ofBatch;
  const setting = write && volatileSetting(run, write);
  const erasure = run
    .fileActions(holder, crash.at, observer.responded)
    .find((action) => files.some(({ path, order }) => order < answered && erases(action, path)));
  const previous = run
    .callsOf(holder, run.lifeStart(holder, received), received)
    .findLast(({ kind }) => kind === 'write');
  const failed = previous?.isRejected ? previous : undefined;
  const isSynced = files.some(({ synced }) => (synced?.order ?? NEVER) < crash.at);
  // A native program may sync its file, and lose the name that it then gives to that file.
  const copy =
    files.length > 0 && files.every(({ path }) => path === files[0]!.path)
      ? followedCopy(run, files.at(-1)!.order, observer.responded)
      : undefined;
  if (isSynced && copy?.loss !== undefined && copy.rename !== undefined && lost === undefined)
    return diagnosis(['durable', 'missing'], request, [
      fileEvent(run, copy.rename.at),
      responseEvent(run, request),
      crashEvent(run, crash),
      copy.loss,
    ]);
  const isVolatile = !isSynced && (files.length === 0 || lost !== undefined);
  if (!isVolatile && !setting?.traits?.changesSchema) return undefined;
  return diagnosis(['durable', 'missing'], request, [
    !isVolatile && erasure && fileEvent(run, erasure.at),
    ...[write && representative(journey, write), setting, failed].map((call) => call && callEvent(run, call)),
    responseEvent(run, request),
    files.length === 0 &&
      eventAt(run, holder, Math.min(Math.max(answered, request.responded), crash.at - 1), {
        kind: 'omission',
        what: 'store',
        since: received,
        until: crash.at,
      }),
    crashEvent(run, crash),
    isVolatile &&
      lost &&
      eventAt(run, holder, lost.lost!.order, {
        kind: 'loss',
        file: run.fileName(holder, lost.path),
        what: lost.keptBytes ? 'part' : 'write',
      }),
  ]);
}

/** The statement with which the program has turned off durability for this write. */
function volatileSetting(run: Recording, write: Call): Call | undefined {
  return run.calls.findLast(
    ({ traits, peer, connection, sent }) =>
      peer === write.peer &&
      sent < decidingCall(write).sent &&
      ((connection === write.connection && traits?.disablesSynchronousCommit) ||
        traits?.definedTables.some(({ name, isUnlogged }) => isUnlogged && name === write.resource)),
  );
}

/** The data survived the crash in a file, and the restarted node read it never, twice or after a fragment. */
export function restored(journey: Journey): Diagnosis | undefined {
  const { run, request, observer, hops, symptom } = journey;
  const write = hops.findLast(({ protocol }) => protocol === 'file');
  const crash = write && run.crashOf(write.node, write.sent, observer.responded);
  if (write === undefined || crash === undefined || run.nextStart(crash) > observer.responded)
    return undefined;
  const copies = copiesOf(journey, write, run.nextStart(crash)).filter(hasSurvived);
  const actions = run.fileActions(write.node, crash.at, observer.responded);
  const reads = [
    ...new Set(
      copies.flatMap(
        ({ path }) => actions.find(({ call, paths }) => call === 'read' && paths[0] === path) ?? [],
      ),
    ),
  ];
  const { rename, path } = copies.at(-1) ?? {};
  const events = [
    rename && rename.at > write.sent && fileEvent(run, rename.at),
    callEvent(run, write),
    crashEvent(run, crash),
  ];
  if (symptom === 'extra' && reads.length > 1)
    return diagnosis(['restored', 'repeated'], request, [
      ...events,
      ...reads.slice(0, 2).map(({ at }) => fileEvent(run, at)),
    ]);
  if (!mayBeMissed(journey) || path === undefined) return undefined;
  const fragment = precedingFragment(run, write);
  if (fragment !== undefined)
    return diagnosis(['restored', 'out-of-order'], request, [callEvent(run, write), ...fragment]);
  if (reads.length > 0 || (!journey.hasId && copies[0]!.write.at !== write.sent)) return undefined;
  const unread = eventAt(run, write.node, crash.at, {
    kind: 'omission',
    what: 'read',
    file: path,
    until: observer.responded,
  });
  return diagnosis(['restored', 'missing'], request, [...events, unread]);
}

/** A power failure had torn an earlier write to the file, and this one directly follows the rest. */
function precedingFragment(run: Recording, { node, sent }: Call): Optional[] | undefined {
  const { paths, offset } = run.fileActionAt(sent);
  const torn = run.fileWrites.findLast(
    (each) => each.node === node && each.path === paths[0] && each.order < sent && each.keptBytes,
  );
  if (torn === undefined || run.fileActionAt(torn.order).offset! + torn.keptBytes! !== offset)
    return undefined;
  if (
    run
      .fileActions(node, torn.order, sent)
      .some((each) => each.bytes !== undefined || erases(each, torn.path))
  )
    return undefined;
  return [
    fileEvent(run, torn.order),
    crashEvent(run, run.crashOf(node, torn.order, sent)),
    followedCopy(run, torn.order, sent).loss,
  ];
}
