/**
 * Tells whether two failures are one bug that different faults expose.
 *
 * A server responds before it stores a record. With `kill` and with `power`, the diagnosis cites a response,
 * no write, and a crash, so the mechanisms are equal. A server that writes without a sync loses the same
 * record to `power`, but its diagnosis cites that write and its loss, so it has another mechanism.
 */
import { hash } from 'node:crypto';
import type { Op } from '../../core/history/op.ts';
import type { CauseEvent, Diagnosis } from '../../rca/conclusion/mechanisms/diagnosis.ts';
import type { SuiteFailure } from '../../views/suite.ts';
import { isSameKind, type Symptom } from './failure-kind.ts';

const DIGEST_CHARS = 12;

/**
 * A digest of what the program did wrong, without the faults, times, nodes and values of one run.
 * `operation` is the one that the diagnosis has followed.
 */
export function mechanismOf(
  { stage, defect, name, main, events }: Diagnosis,
  operation: Pick<Op, 'f' | 'value'> | undefined,
): string | undefined {
  if (stage === 'unknown') return undefined;
  // A response has no source position, so only the operation tells two handlers apart.
  const handler = [operation?.f, Object(operation?.value).resource];
  const steps = [...new Set(events.map(stepOf))].sort();
  const facts = JSON.stringify([stage, defect, name, handler, stepOf(main), steps]);
  return hash('sha256', facts).slice(0, DIGEST_CHARS);
}

function stepOf(event: CauseEvent): string {
  const site = 'site' in event ? event.site : undefined;
  return JSON.stringify([event.kind, site, ...traitsOf(event, site !== undefined)]);
}

/** The name of a key or a file may vary between runs, so it counts only in place of a source position. */
function traitsOf(event: CauseEvent, hasSite: boolean): unknown[] {
  switch (event.kind) {
    case 'call':
      return [event.access, event.fate, hasSite || event.resource];
    case 'file':
      return [event.call, hasSite || event.files];
    case 'loss':
      return [event.what, event.file];
    case 'omission':
      return [event.what];
    case 'response':
      return [event.outcome];
    default:
      return [];
  }
}

type Diagnosed = Symptom & Pick<SuiteFailure, 'mechanism' | 'lastGreen'>;

/** Without a diagnosis nothing shows that. Different last green commits show two bugs. */
export function isSameBug(a: Diagnosed, b: Diagnosed): boolean {
  const isOfOtherCommit = a.lastGreen && b.lastGreen && a.lastGreen !== b.lastGreen;
  return a.mechanism !== undefined && a.mechanism === b.mechanism && isSameKind(a, b) && !isOfOtherCommit;
}

/** Gives each item that `isSame` as all members of an earlier group the id of that group's first. */
export function withSameAs<T extends { readonly id: string }>(
  items: readonly T[],
  isSame: (a: T, b: T) => boolean,
): (T & { readonly sameAs?: string })[] {
  const groups: T[][] = [];
  return items.map((item) => {
    const group = groups.find((members) => members.every((each) => isSame(each, item)));
    if (group === undefined) groups.push([item]);
    else group.push(item);
    return group === undefined ? item : { ...item, sameAs: group[0]!.id };
  });
}
