/**
 * Learns which responses the run may take at their word: how the application's own 404 looks, and which
 * rejections a request gets when a proxy repeats it.
 */
import { alternativesOf, REJECTION_NAMES } from '../../condition.ts';
import { isIdempotentWrite, REPEAT_STATUSES } from '../../http/indefinite-statuses.ts';
import type { Step } from '../../protocol.ts';
import { RESOURCE_OPERATIONS, type ResourceOperation } from '../descriptions.ts';
import { commonShape, hasShape, MISSING_STATUSES, type Miss } from '../not-found-shapes.ts';
import type { RecordId } from '../resource.ts';
import { writeIndex } from './item-writes.ts';
import { described, type Lab, lastResponse, type Sent } from './lab.ts';

const WRITES: readonly ResourceOperation[] = ['create', 'update', 'conditionalUpdate', 'delete'];
/** The ids that no record has are near the largest 32-bit integer, which every integer column can hold. */
const UNUSED_NUMBER = 2_147_483_000;

export async function learnStatuses(lab: Lab): Promise<void> {
  if (lab.resources.section.protocol !== 'http') return;
  for (const action of WRITES) learnRepeat(lab, action);
  await learnNotFoundShapes(lab);
}

/** A condition that the check has added looks like a declaration, but the user has not vouched for it. */
function learnRepeat(lab: Lab, action: ResourceOperation): void {
  const steps = lab.steps(action);
  const at = writeIndex(steps);
  const write = steps[at];
  if (write === undefined || !isIdempotentWrite(write) || write.proxyMayRepeat !== undefined) return;
  if (lab.steps(action, lab.given).filter(isIdempotentWrite).some(hasRejections)) return;
  if (hasRejections(write) || hasUnusualRepeat(lab, action))
    lab.learn({ [action]: described(steps.with(at, { ...write, proxyMayRepeat: true })) });
}

function hasRejections(step: Step): boolean {
  return REJECTION_NAMES.some((name) => step[name] !== undefined);
}

/** Whether a second create or delete of one record got a status such as 400 or 403. */
function hasUnusualRepeat(lab: Lab, action: ResourceOperation): boolean {
  if (action !== 'create' && action !== 'delete') return false;
  const done = new Set<unknown>();
  for (const { values, attempt } of lab.sent.filter((each) => each.action === action)) {
    const record = String(values.id ?? values.key);
    const { type } = attempt.completion;
    if (type === 'ok') done.add(record);
    if (type === 'fail' && done.has(record) && !REPEAT_STATUSES.includes(lastResponse(attempt)?.status))
      return true;
  }
  return false;
}

async function learnNotFoundShapes(lab: Lab): Promise<void> {
  const isGraphql = lab.steps('create').some(({ graphql }) => graphql !== undefined);
  if (isGraphql || lab.given.notFoundShapes !== undefined || declaresMissingStatus(lab)) return;
  const earlier = lab.sent.filter(({ action, isCandidate }) => action !== 'create' && !isCandidate);
  const unused = await readsOfUnusedIds(lab);
  const causes = new Map<string, Sent[]>([['unused', unused]]);
  for (const each of earlier) {
    const cause = `${each.action} ${each.values.id}`;
    causes.set(cause, [...(causes.get(cause) ?? []), each]);
  }
  const shapes: string[] = [];
  for (const sent of causes.values()) {
    const misses = sent.flatMap(missIn);
    if (misses.some(({ response }) => !shapes.some((shape) => hasShape(response, shape))))
      shapes.push(commonShape(misses));
  }
  // An application that reports a missing record in another way never sends a 404 for one.
  if (shapes.length > 0 || unused.some(({ attempt }) => attempt.record === null))
    lab.learn({ notFoundShapes: shapes });
}

function missIn({ attempt, values }: Sent): Miss[] {
  const response = lastResponse(attempt);
  return response && MISSING_STATUSES.includes(response.status!) ? [{ response, id: values.id }] : [];
}

/** The user has then said what every response with that status means. */
function declaresMissingStatus(lab: Lab): boolean {
  return RESOURCE_OPERATIONS.flatMap((action) => lab.steps(action, lab.given))
    .flatMap(({ notFound }) => alternativesOf(notFound))
    .some((each) => MISSING_STATUSES.includes(Number(typeof each === 'object' ? each.status : each)));
}

/** A record that a crash has lost looks like one that never existed, which may differ from a deleted one. */
async function readsOfUnusedIds(lab: Lab): Promise<Sent[]> {
  const model = [...lab.specimens].findLast(({ id }) => id !== undefined);
  if (model === undefined || !lab.draft.read) return [];
  const start = lab.sent.length;
  for (const variant of [1, 2, 3])
    await lab.query('read', { ...model, id: unusedId(model.id!, variant), key: lab.resources.marks.spare() });
  return lab.sent.slice(start);
}

/** A text keeps the form of the given id, as of a UUID, because a server may reject any other with 400. */
function unusedId(id: RecordId, variant: number): RecordId {
  if (typeof id !== 'string') return UNUSED_NUMBER + variant;
  if (/^\d{1,10}$/.test(id)) return String(UNUSED_NUMBER + variant);
  const shifted = (character: string): string => {
    const alphabet = /\d/.test(character) ? '0123456789' : /[a-z]/.test(character) ? 'abcdef' : 'ABCDEF';
    return alphabet[(alphabet.indexOf(character) + variant) % alphabet.length]!;
  };
  return id.slice(0, -6) + id.slice(-6).replace(/[a-z\d]/gi, shifted);
}
