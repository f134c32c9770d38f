/** Learns what a create does if it repeats the values, or the idempotency key, of an earlier one. */
import { distinguishingCondition, TAKEN_WORDS } from './conditions.ts';
import { HEADERS } from './conventions.ts';
import { writeIndex } from './item-writes.ts';
import { described, extended, type Lab, lastResponse, type Specimen } from './lab.ts';

export async function learnRepeatedCreates(lab: Lab, original: Specimen): Promise<void> {
  // A record whose id is a field is replaced or rejected under that id, which says nothing about the others.
  const fields = lab.fields.filter((field) => field !== lab.draft.id);
  const copy = await copyOf(lab, original, fields);
  if (isSameRecord(copy, original))
    return lab.note('unique fields and idempotency keys are not tested: equal creates give the same record');
  if (!isCreated(copy) || lab.draft.unique?.length)
    await learnUnique(lab, original, lab.draft.unique ?? fields);
  await learnIdempotencyKey(lab);
}

function copyOf(lab: Lab, original: Specimen, fields: readonly string[]): Promise<Specimen> {
  const copied = Object.fromEntries(fields.map((field) => [field, original.fields[field]!]));
  return lab.tryCreate({ ...lab.newMarks(), ...copied });
}

function isCreated({ creation }: Specimen): boolean {
  return creation.completion.type === 'ok';
}

function isSameRecord(a: Specimen, b: Specimen): boolean {
  return isCreated(a) && isCreated(b) && String(a.id) === String(b.id);
}

async function learnUnique(lab: Lab, original: Specimen, fields: readonly string[]): Promise<void> {
  const unique: string[] = [];
  for (const field of fields) {
    // A second rejection shows that the first was not a passing error.
    let copy = await copyOf(lab, original, [field]);
    if (!isCreated(copy)) copy = await copyOf(lab, original, [field]);
    if (isCreated(copy)) {
      const problem = `the server accepted a second record with the same "${field}"`;
      if (lab.given.unique && !isSameRecord(copy, original))
        lab.anomalies.add('duplicate-unique-value', problem, [original.creation, copy.creation]);
      continue;
    }
    // A server whose quota is used up rejects new values too.
    if (!lab.given.unique && !isCreated(await copyOf(lab, original, [])))
      return lab.note(
        'unique fields are not tested, because the server also rejected a record with new values',
      );
    unique.push(field);
    const [rejection, success] = [copy.creation, original.creation].map(lastResponse);
    const preconditionFailed = distinguishingCondition(rejection, success, TAKEN_WORDS);
    const steps = lab.steps('create');
    if (preconditionFailed !== undefined)
      lab.learn({ create: described(extended(steps, writeIndex(steps), { preconditionFailed })) });
    else if (copy.creation.completion.type === 'info')
      lab.note(
        `a create with a taken "${field}" counts as indeterminate; add "preconditionFailed" to "create"`,
      );
  }
  if (lab.given.unique) return;
  if (unique.length > 0) lab.learn({ unique });
  else lab.note('a copy of a record was rejected, but no single field is unique, so that rule is not tested');
}

async function learnIdempotencyKey(lab: Lab): Promise<void> {
  if (lab.resources.section.protocol !== 'http') return;
  const { idempotencyKey = HEADERS.idempotency } = lab.given;
  const first = await lab.tryCreate(lab.newMarks(), { idempotencyKey });
  const second = await lab.tryCreate(first.fields, { idempotencyKey }, first.key);
  const isHonoured = isSameRecord(first, second);
  if (lab.given.idempotencyKey !== undefined) {
    if (isHonoured) return;
    const problem = `a create that repeated its ${idempotencyKey} did not return the first record`;
    if ([first, second].every((each) => isCreated(each) && each.id !== undefined))
      lab.anomalies.add('duplicate-create', problem, [first.creation, second.creation]);
    else lab.note(problem);
    return;
  }
  // If the client chooses the id, a create gives the same record without the header too.
  if (isHonoured && !isSameRecord(first, await lab.tryCreate(first.fields, {}, first.key)))
    lab.learn({ idempotencyKey });
}
