/** The steps that touch the data of an anomaly. They are shown even if the cause is not known. */
import type { Anomaly } from '../../../core/verdict/verdict.ts';
import type { StepReference } from '../../steps/key-steps.ts';
import { type Call, isSameData, namesKey } from './calls.ts';
import { erases } from './file-copies.ts';
import type { Recording } from './recording.ts';
import { fruitlessRead } from './stages/truncation.ts';
import { type Suspect, suspectsOf } from './suspects.ts';

/** This many background writes are shown on each side of a crash. */
const CRASH_WRITES_MAX = 2;

/** The most telling steps come first; of equally telling ones, the later. */
export function dataTrail(
  run: Recording,
  anomaly: Anomaly,
  cited: readonly StepReference[],
): StepReference[] {
  const trail = trailOf(suspectsOf(run, anomaly), cited);
  if (trail.length > 0) return trail;
  return latestFirst(run.calls.filter(({ operation = -1 }) => anomaly.ops.includes(operation)));
}

function trailOf(suspects: readonly Suspect[], cited: readonly StepReference[]): StepReference[] {
  const [first] = suspects;
  if (first === undefined) return [];
  const { run, observer } = first;
  const isData = ({ kind }: Call) => kind === 'read' || kind === 'write';
  const own = [...new Set(suspects.flatMap(({ trail }) => trail))].sort((a, b) => a.sent - b.sent);
  const touched = [...own, ...observer.calls].filter(isData);
  const others = run.calls.filter(
    (call) => call.sent < observer.responded && touched.some((each) => sharesData(each, call)),
  );
  const filed = new Set(touched.filter(({ protocol }) => protocol === 'file').map(({ node }) => node));
  const since = Math.min(...suspects.map(({ request }) => request.received));
  const erasures = [...filed]
    .flatMap((node) => run.fileActions(node, since, observer.responded))
    .filter(
      (action) =>
        erases(action, action.paths.at(-1)) && (action.call !== 'rename' || action.operation === undefined),
    );
  const restored = run.crashes
    .filter(({ at }) => at > since)
    .flatMap(({ node, at }) => run.callsOf(node, at, observer.responded))
    .filter(({ protocol, kind, isRejected }) => protocol === 'file' && kind === 'read' && !isRejected);
  const schemas = run.calls.filter(({ traits }) =>
    traits?.definedTables.some(({ name }) => touched.some(({ resource }) => resource === name)),
  );
  const citedCalls = run.calls.filter(({ sent }) => cited.some(({ at }) => at === sent));
  const between = run.calls.filter(
    (call) =>
      call.sent > (citedCalls[0]?.sent ?? Infinity) &&
      call.sent < citedCalls.at(-1)!.sent &&
      citedCalls.some((each) => sharesData(each, call)),
  );
  // Without a decoder, any message on the observer's connections may have carried the data.
  const undecoded = observer.calls.filter(({ protocol }) => protocol === 'other');
  const onConnections = run.calls.filter(
    ({ connection, protocol, sent }) =>
      protocol === 'other' &&
      sent < observer.responded &&
      undecoded.some((each) => each.connection === connection && each.text === each.data),
  );
  const empty = fruitlessRead(run, observer);
  return [
    ...(empty ? [{ at: empty.at, resource: '' }] : []),
    ...latestFirst(first.trail.filter(({ kind }) => kind === 'write')),
    ...latestFirst(observer.calls.filter(isData)),
    ...syncsDuring(first),
    ...latestFirst(between.filter(({ kind }) => kind === 'write')),
    ...latestFirst(restored),
    ...nativeWritesAroundCrash(first),
    ...onConnections.toReversed().map(({ sent }) => ({ at: sent, resource: '' })),
    ...erasures.toReversed().map(({ at }) => ({ at, resource: '' })),
    ...latestFirst(own.filter((call) => isData(call) || call.isRejected)),
    ...latestFirst(others.filter(({ kind }) => kind !== 'read')),
    ...latestFirst(between),
    ...latestFirst(schemas.slice(0, 1)),
    ...latestFirst(others),
  ];
}

function sharesData(one: Call, other: Call): boolean {
  if (one.protocol !== 'redis' || one.peer !== other.peer)
    return one.protocol !== 'other' && isSameData(one, other);
  return isSameData(one, other) || namesKey(one, other.resource) || namesKey(other, one.resource);
}

/** The syncs of a written file that ended before the response, even if another request began them. */
function syncsDuring({ run, request, trail }: Suspect): StepReference[] {
  return trail
    .filter(({ protocol, kind }) => protocol === 'file' && kind === 'write')
    .flatMap((write) =>
      run
        .fileActions(write.node, write.sent, request.responded)
        .filter(
          ({ call, paths }) => call.endsWith('sync') && paths[0] === run.fileActionAt(write.sent).paths[0],
        ),
    )
    .map(({ at }) => ({ at, resource: '' }));
}

/**
 * A native program's writes are no calls, so nothing shows whose data they carry. Its last background writes
 * before a crash, and the first to the same files afterwards, show the work that the crash interrupted.
 */
function nativeWritesAroundCrash({ run, request, observer }: Suspect): StepReference[] {
  const { node, received } = request;
  const crash = run.crashOf(node, received, observer.responded);
  if (crash === undefined || !run.native.has(node)) return [];
  const writes = run.fileWrites.filter(
    (each) =>
      each.node === node && each.startsStep && each.order > received && each.order < observer.responded,
  );
  const paths = new Set(writes.filter(({ order }) => order < crash.at).map(({ path }) => path));
  const background = writes.filter(({ operation, path }) => operation === undefined && paths.has(path));
  return [
    ...background.filter(({ order }) => order < crash.at).slice(-CRASH_WRITES_MAX),
    ...background.filter(({ order }) => order > crash.at).slice(0, CRASH_WRITES_MAX),
  ].map(({ order }) => ({ at: order, resource: '' }));
}

function latestFirst(calls: readonly Call[]): StepReference[] {
  return withoutRepeats(calls.toReversed()).map(({ sent, resource }) => ({ at: sent, resource }));
}

/** A poll that returns the same result again says nothing new. */
function withoutRepeats(calls: readonly Call[]): Call[] {
  const seen = new Set<string>();
  return calls.filter(({ node, operation, text, data, reply }) => {
    const key = JSON.stringify([node, operation, text, data, reply]);
    return !seen.has(key) && seen.add(key);
  });
}
