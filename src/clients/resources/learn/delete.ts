/** Learns how to delete a record, and what each operation makes of a deleted one. */
import type { ExampleRecord } from '../../../target/resource-description.ts';
import type { Step } from '../../protocol.ts';
import { isObject } from '../../template.ts';
import type { ResourceOperation } from '../descriptions.ts';
import type { ResourceAttempt } from '../resource.ts';
import { distinguishingCondition, MISSING_WORDS } from './conditions.ts';
import { itemPath, versionedSteps, writeIndex } from './item-writes.ts';
import { leavesIn, partAt, ranked, withPart } from './json-search.ts';
import { described, extended, type Lab, lastResponse, type Specimen } from './lab.ts';
import { operationAdvice } from './operation-advice.ts';
import { awaitTask } from './task.ts';
import { marksToSend, newMutableMarks } from './update.ts';

export async function learnDelete(lab: Lab): Promise<void> {
  if (lab.given.delete === false) return;
  if (!lab.given.delete && itemPath(lab) === undefined)
    return learnNoDelete(lab, 'no request for them is known');
  const specimen = await lab.create();
  // A newer record keeps a server that counts from its highest id from giving this id to someone else.
  const sibling = await lab.create();
  // After an update, a field such as the time of the last change cannot pass for a sign of deletion.
  const update = await updateOnce(lab, specimen);
  const before = await lab.read(specimen);
  const deletion = await acknowledgedDeletion(lab, specimen);
  if (deletion === undefined) return;
  const after = await lab.readUntil(
    specimen,
    ({ record }) => !lab.isOurs(record) || deletionFlag(lab, before.record, record) !== undefined,
  );
  if (lab.isOurs(after.record)) await learnFlag(lab, sibling, before.record, after.record);
  else if (after.record !== null) learnMissingRead(lab, after, before);
  const other = await lab.read(sibling);
  if (other.record !== undefined && !lab.isOurs(other.record)) {
    const problem = `the delete of the record ${specimen.id} made the record ${sibling.id} unreadable`;
    lab.anomalies.addUnlessLagging('read', 'lost-create', problem, [sibling.creation, deletion, other]);
  }
  const last = await lab.read(specimen);
  if (lab.isOurs(last.record))
    return lab.anomalies.addUnlessLagging(
      'read',
      'deleted-record-returns',
      'a read still shows a deleted record; if a field marks it, add "deleted: { FIELD: VALUE }"',
      [deletion, last],
    );
  if (last.record !== null)
    return lab.note(
      `the read of a deleted record is unclear (${lab.reason(last)}); add "notFound" to "read"`,
    );
  if (lab.draft.list)
    await learnFlag(lab, sibling, before.record, lab.listed(await lab.query('list'), specimen.id));
  const repeated = await lab.changeDeleted('delete', specimen);
  if (repeated !== undefined) learnNotFound(lab, 'delete', repeated, deletion);
  if (update !== undefined) await learnUpdateOfDeleted(lab, specimen, update);
}

/** Learns only the request, from a record that exists, for a check that must not create more of them. */
export async function learnDeleteRequest(lab: Lab): Promise<void> {
  const specimen = [...lab.specimens].findLast(({ id }) => id !== undefined);
  if (specimen && lab.guard.isProven && lab.draft.delete === undefined && itemPath(lab) !== undefined)
    await acknowledgedDeletion(lab, specimen);
}

function learnNoDelete(lab: Lab, cause: string): undefined {
  lab.learn({ delete: false });
  lab.note(`deletes are not tested, because ${cause}; to test them, ${operationAdvice(lab, 'delete')}`);
}

async function updateOnce(lab: Lab, specimen: Specimen): Promise<ResourceAttempt | undefined> {
  if (!lab.draft.update) return undefined;
  const fields = marksToSend(lab.steps('update'), specimen, newMutableMarks(lab));
  const update = await lab.change('update', specimen, { fields });
  await lab.readUntil(specimen, ({ record }) => lab.shows(record, fields));
  return update;
}

async function acknowledgedDeletion(lab: Lab, specimen: Specimen): Promise<ResourceAttempt | undefined> {
  const prefer = lab.steps('create')[0]!.headers?.prefer;
  const plain: Step = {
    request: `DELETE ${itemPath(lab)}`,
    ...(prefer !== undefined && { headers: { prefer } }),
  };
  let steps = lab.given.delete ? lab.steps('delete') : [plain];
  let attempt = await lab.change('delete', specimen, {}, { delete: steps });
  const versioned = attempt && !lab.given.delete && versionedSteps(lab, plain, attempt);
  if (versioned) {
    steps = versioned;
    attempt = await lab.change('delete', specimen, {}, { delete: steps });
  }
  if (attempt === undefined)
    throw lab.misfit('read', [await lab.read(specimen)], 'it no longer shows a record that it showed before');
  const awaited = await awaitTask(lab, steps, attempt);
  if (attempt.completion.type === 'ok' && awaited.failure === undefined) {
    lab.learn({ delete: described(awaited.steps) });
    return attempt;
  }
  const problem = `a delete failed (${awaited.failure ? 'in its task' : lab.reason(attempt)})`;
  if (!lab.given.delete) return learnNoDelete(lab, problem);
  throw lab.misfit(
    'delete',
    [awaited.failure ?? attempt],
    `${problem}; correct it, or write "delete: false"`,
  );
}

/** A flag counts only if a record that was not deleted lacks it, in a read and in the list. */
async function learnFlag(lab: Lab, live: Specimen, before: unknown, after: unknown): Promise<void> {
  const deleted = deletionFlag(lab, before, after);
  if (deleted === undefined || lab.draft.deleted !== undefined) return;
  if (lab.draft.read && !(await lab.query('read', live, { deleted })).record) return;
  if (lab.draft.list && (await lab.query('list', live, { deleted })).records?.length === 0) return;
  lab.learn({ deleted });
}

/** A field that the delete has set or switched. A counter or a time that has only advanced is not one. */
function deletionFlag(lab: Lab, before: unknown, after: unknown): ExampleRecord | undefined {
  if (!isObject(after)) return undefined;
  const isState = (value: unknown): boolean => /^([a-z_ -]+|[01])$/i.test(String(value));
  const flags = leavesIn(after).flatMap(({ path, value }) => {
    const old = partAt(before, path);
    if ((value ?? null) === null || value === old || path.some((name) => typeof name === 'number')) return [];
    if (isState(value)) return [{ path, value }];
    return (old ?? null) === null ? [{ path, value: '*' }] : [];
  });
  const live = [...lab.specimens].map(({ creation }) => creation.record);
  const distinct = flags.filter(({ path, value }) => live.every((record) => partAt(record, path) !== value));
  const [flag] = ranked(distinct, ({ path }) => Number(!/delet|trash|archiv|remov|stat/i.test(path.join())));
  return flag && (withPart({}, flag.path, flag.value) as ExampleRecord);
}

function learnMissingRead(lab: Lab, missing: ResourceAttempt, found: ResourceAttempt): void {
  if (!lab.draft.read) return;
  const steps = lab.steps('read');
  const response = lastResponse(missing);
  // A body such as `{}` has no field that could differ, so the condition is the absence of a field.
  const path = [steps.at(-1)!.result ?? [], lab.fields[0]!].flat().join('.').split('.');
  const absent = response?.isSuccess ? { body: withPart({}, path, null) } : undefined;
  const notFound = distinguishingCondition(response, lastResponse(found), MISSING_WORDS) ?? absent;
  if (notFound !== undefined)
    lab.learn({ read: described(extended(steps, -1, withMissing(notFound, steps))) });
}

/** At its own path, a record that a crash has lost gets a 404, whatever a deleted one gets. */
function withMissing(condition: NonNullable<Step['notFound']>, steps: readonly Step[]): Step {
  const isRest = steps.every(({ sql, graphql }) => (sql ?? graphql) === undefined);
  return { notFound: isRest && condition !== 404 ? [404, condition].flat() : condition };
}

/** Returns whether the operation now fails on a missing record. */
function learnNotFound(
  lab: Lab,
  action: ResourceOperation,
  missing: ResourceAttempt,
  success: ResourceAttempt,
): boolean {
  // A rejection is a failure already, and its status may have other causes than a missing record.
  if (missing.completion.type === 'fail') return true;
  const steps = lab.steps(action);
  const notFound = distinguishingCondition(lastResponse(missing), lastResponse(success), MISSING_WORDS);
  if (notFound === undefined || writeIndex(steps) !== steps.length - 1) return false;
  lab.learn({ [action]: described(extended(steps, -1, withMissing(notFound, steps))) });
  return true;
}

async function learnUpdateOfDeleted(lab: Lab, specimen: Specimen, success: ResourceAttempt): Promise<void> {
  const steps = lab.steps('update');
  const fields = marksToSend(steps, specimen, newMutableMarks(lab));
  const update = await lab.changeDeleted('update', specimen, { fields });
  if (update === undefined) return;
  const isOk = update.completion.type === 'ok';
  const read = isOk ? await lab.readUntil(specimen, ({ record }) => record !== null) : undefined;
  const isBack = lab.isOurs(read?.record);
  if (!isBack && learnNotFound(lab, 'update', update, success)) return;
  if (!isOk || lab.given.upsert) return;
  // A PUT is meant to create a missing record. A PATCH that does so is more likely a bug.
  const isPatch = /^PATCH\s/.test(steps.at(writeIndex(steps))!.request ?? '');
  if (lab.given.upsert === false || (isBack && isPatch)) {
    const problem = 'an update brought a deleted record back; if that is intended, add "upsert: true"';
    if (lab.shows(read?.record, fields)) lab.anomalies.add('deleted-record-returns', problem, [update, read]);
    return;
  }
  lab.learn({ upsert: true });
  lab.note(
    `no record is both updated and deleted, because an update ${isBack ? 'creates' : 'succeeds on'} a ` +
      'deleted record; if it must not, add "upsert: false"',
  );
}
