/** The steps that touch the data of an anomaly. They are shown even if no pattern fits. */
import type { StepReference } from '../../steps/key-steps.ts';
import { type Call, isSameData } from './calls.ts';
import { fileActions, isErasure } from './files.ts';
import { fileReads } from './restart.ts';
import type { Suspect } from './suspects.ts';

const SCHEMA = /\b(?:CREATE|ALTER)\b[\w ]*? TABLE (?:IF NOT EXISTS )?([\w."]+)/gi;

/** The most telling steps come first; of equally telling ones, the later. */
export function dataTrail(suspects: readonly Suspect[]): StepReference[] {
  const [first] = suspects;
  if (first === undefined) return [];
  const { run, observer } = first;
  const isData = ({ kind }: Call) => kind === 'read' || kind === 'write';
  const own = [...new Set(suspects.flatMap(({ trail }) => trail))].sort((a, b) => a.sent - b.sent);
  const touched = [...own, ...observer.calls].filter(isData);
  const others = run.calls.filter(
    (call) => call.sent < observer.responded && touched.some((each) => isSameData(each, call)),
  );
  const filed = new Set(touched.filter(({ protocol }) => protocol === 'file').map(({ node }) => node));
  const since = Math.min(...suspects.map(({ request }) => request.received));
  const erasures = [...filed]
    .flatMap((node) => fileActions(run, node, since, observer.responded))
    .filter((action) => isErasure(action) && (action.call !== 'rename' || action.operation === undefined));
  const restored = run.crashes
    .filter(({ at }) => at > since)
    .flatMap((crash) => fileReads(run, crash, observer.responded));
  const schemas = run.calls.filter(
    ({ protocol, text }) =>
      protocol === 'sql' &&
      [...text.matchAll(SCHEMA)].some(([, table]) => touched.some(({ resource }) => resource === table)),
  );
  const latestFirst = (calls: readonly Call[]) =>
    withoutRepeats(calls.toReversed()).map(({ sent, resource }) => ({ at: sent, resource }));
  return [
    ...latestFirst(first.trail.filter(({ kind }) => kind === 'write')),
    ...latestFirst(observer.calls.filter(isData)),
    ...latestFirst(restored),
    ...erasures.toReversed().map(({ at }) => ({ at, resource: '' })),
    ...latestFirst(own.filter((call) => isData(call) || call.isRejected)),
    ...latestFirst(others.filter(({ kind }) => kind !== 'read')),
    ...latestFirst(schemas.slice(0, 1)),
    ...latestFirst(others),
  ];
}

/** A poll that returns the same result again says nothing new. */
function withoutRepeats(calls: readonly Call[]): Call[] {
  const seen = new Set<string>();
  return calls.filter(({ node, operation, text, data, reply }) => {
    const key = JSON.stringify([node, operation, text, data, reply]);
    return !seen.has(key) && seen.add(key);
  });
}
