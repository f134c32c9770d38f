/** The check of a client for `resources`. It verifies what the user gave, and learns the rest. */
import type {
  Learning,
  LearningOptions,
  Misfit,
  ResourceFindings,
} from '../../../target/described-client.ts';
import type { Link } from '../../link.ts';
import type { Session } from '../../session.ts';
import { parentNames } from '../descriptions.ts';
import { markFormat } from '../marks.ts';
import { fieldAt } from '../paths.ts';
import { acceptedFields } from '../watch/sources.ts';
import { learnConditionalUpdate } from './conditional-update.ts';
import { learnCreateAndRead } from './create.ts';
import { CreateGuard } from './create-guard.ts';
import { learnDelete, learnDeleteRequest } from './delete.ts';
import { mentionsId } from './identity.ts';
import { type Description, DoesNotFit, Lab, type Specimen } from './lab.ts';
import { learnList } from './list.ts';
import { operationAdvice } from './operation-advice.ts';
import { learnRepeatedCreates } from './repeated-create.ts';
import { SideEffects } from './side-effects.ts';
import { learnStatuses } from './statuses.ts';
import { learnUpdate } from './update.ts';
import { dropCopiesFromListView, learnCreateView } from './views.ts';

const FIELD_ORDER: readonly (keyof Description)[] = [
  'example',
  'id',
  'fields',
  'views',
  'immutable',
  'unique',
  'idempotencyKey',
  'deleted',
  'upsert',
  'listLimit',
  'notFoundShapes',
  'accept',
  'mayChange',
  'create',
  'read',
  'update',
  'conditionalUpdate',
  'delete',
  'list',
];

/** If a resource does not fit, the result is its misfit, together with the findings on all resources. */
export async function learnResources(
  session: Session,
  links: readonly Link[],
  signal?: AbortSignal,
  options: LearningOptions = {},
): Promise<Learning | (Misfit & ResourceFindings)> {
  const resources = session.resources!;
  const { isSimulated = false, renewed = [] } = options;
  const labOf = (name: string): Lab => new Lab(session, links, name, signal, (lab) => new CreateGuard(lab));
  const names = Object.keys(resources.given);
  const sideEffects = new SideEffects({ resources, links, signal }, isSimulated ? 'all' : renewed);
  const unread = new Map<string, Misfit | undefined>();
  for (const name of names) {
    const lab = labOf(name);
    unread.set(name, await misfitIn(() => sideEffects.watch(lab)));
    const harm = await misfitIn(() => sideEffects.checkReads(lab));
    if (harm !== undefined) return afterOverwrite(harm);
  }
  for (;;) {
    const labs = names.map(labOf);
    const findings = await learnAll(labs, unread, sideEffects, options);
    if (!('problem' in findings) || !sideEffects.mayBeDerived(findings, labs)) return findings;
    for (const lab of labs) await misfitIn(() => learnDeleteRequest(lab));
    await cleanUpAll(labs);
    const harm = await misfitIn(() => sideEffects.learnDerived(labs[0]!, findings));
    if (harm !== undefined) return afterOverwrite(harm);
  }
}

async function learnAll(
  labs: readonly Lab[],
  unread: ReadonlyMap<string, Misfit | undefined>,
  sideEffects: SideEffects,
  { onResource, skipsPages = false }: LearningOptions,
): Promise<Learning | (Misfit & ResourceFindings)> {
  const misfits: Misfit[] = [];
  for (const lab of labs) {
    if (!lab.limits.signal?.aborted) onResource?.(lab.name);
    const misfit =
      unread.get(lab.name) ?? (await misfitIn(() => learnResource(lab, misfits, skipsPages, sideEffects)));
    if (misfit?.mayHaveOverwritten) return afterOverwrite(await sideEffects.withOtherHarm(misfit));
    if (misfit !== undefined) misfits.push(misfit);
    const harm = await misfitIn(() =>
      sideEffects.check(lab, `writes to ${lab.name}`, { detailed: lab.name }),
    );
    if (harm !== undefined) return afterOverwrite(harm);
  }
  await cleanUpAll(labs);
  const harm = await misfitIn(() => sideEffects.checkCleanUp(labs[0]!));
  if (harm !== undefined) return afterOverwrite(harm);
  for (const lab of labs) acceptDerived(lab, sideEffects.derived.get(lab.name));
  const fitting = labs.filter(({ name }) => !misfits.some(({ resource }) => resource === name));
  const learned = Object.fromEntries(fitting.map(({ name, draft }) => [name, inOrder(draft)]));
  const notes = [...fitting.flatMap((lab) => [...lab.notes]), ...sideEffects.notes];
  const learning = { learned, notes, anomalies: fitting.flatMap((lab) => lab.anomalies.all) };
  return misfits.length === 0 ? learning : { ...misfits[0]!, ...learning, misfits };
}

/** A run leaves its records behind, so it cannot repeat the experiment. */
function acceptDerived(lab: Lab, fields: readonly string[] | undefined): void {
  if (fields === undefined) return;
  lab.learn({ mayChange: [...acceptedFields(lab.given), ...fields] });
  lab.note(
    `a run leaves existing records changed in ${lab.resources.session.shown(fields.join(', '))}; ` +
      `deleting the test's records undid that in the check; to silence this, add it to "mayChange"`,
  );
}

/** Nothing is deleted, since the record may now have our marks, or be the child of one of our records. */
function afterOverwrite(misfit: Misfit): Misfit & ResourceFindings {
  return { ...misfit, learned: {}, notes: [], misfits: [misfit] };
}

async function misfitIn(experiments: () => Promise<unknown>): Promise<Misfit | undefined> {
  try {
    await experiments();
    return undefined;
  } catch (error) {
    if (error instanceof DoesNotFit) return error.misfit;
    throw error;
  }
}

async function learnResource(
  lab: Lab,
  misfits: readonly Misfit[],
  skipsPages: boolean,
  sideEffects: SideEffects,
): Promise<void> {
  const parent = parentNames(lab.name, lab.resources.given).find((name) =>
    misfits.some((each) => each.resource === name),
  );
  if (parent !== undefined) throw lab.misfit('create', [], `its parent ${parent} does not fit`);
  const format = await learnCreateAndRead(lab);
  // The search for pages sends many creates, which must not follow one that does harm.
  await sideEffects.check(lab, `creates of ${lab.name}`, { detailed: lab.name });
  if (!lab.draft.read && lab.given.read === undefined)
    lab.note(
      'records are read only through the list, because no request for one was found; ' +
        `if there is one, ${operationAdvice(lab, 'read')}`,
    );
  await learnList(lab, skipsPages);
  await sideEffects.check(lab, `creates of ${lab.name}`, { only: lab.name });
  await learnUpdate(lab, format);
  await sideEffects.check(lab, `updates of ${lab.name}`, { only: lab.name });
  await learnConditionalUpdate(lab);
  await dropCopiesFromListView(lab);
  const original = await lab.create();
  learnCreateView(lab, original);
  await learnRepeatedCreates(lab, original);
  await learnDelete(lab);
  await learnStatuses(lab);
  await lab.anomalies.reviewUnlisted();
  if (lab.resources.isParent(lab.name)) await createParent(lab);
}

async function createParent(lab: Lab): Promise<void> {
  const creation = await lab.resources.createParent(lab.link, lab.resource, lab.limits);
  if (creation.completion.type !== 'ok')
    throw lab.misfit('create', [creation], `the create of a parent failed: ${lab.reason(creation)}`);
  lab.specimens.add({ key: 0, sent: undefined, creation, fields: {}, id: creation.id });
}

/** Children come after their parents, and must be deleted before them. */
async function cleanUpAll(labs: readonly Lab[]): Promise<void> {
  for (const lab of labs.toReversed()) await misfitIn(() => cleanUp(lab));
}

/** The list finds the records whose ids are unknown or have moved. */
async function cleanUp(lab: Lab): Promise<void> {
  if (!lab.draft.delete || !lab.guard.isProven) return lab.note('the records that the check created remain');
  const [any] = lab.specimens;
  const remove = async (specimen: Specimen): Promise<void> => {
    const isUsers = lab.guard.existed(specimen.id);
    const attempt = isUsers ? undefined : await lab.change('delete', specimen);
    if (isUsers || (attempt && attempt.completion.type !== 'ok'))
      lab.note('some records that the check created remain');
  };
  for (const specimen of lab.specimens) await remove(specimen);
  if (any === undefined || !lab.draft.list) return;
  const known = new Set([...lab.specimens].map(({ id }) => String(id)));
  for (const record of (await lab.query('list')).records ?? []) {
    const id = lab.resource.idOf(record);
    if (isSurelyOurs(lab, record) && !known.has(String(id))) await remove({ ...any, id });
  }
}

/**
 * In a long list, one of the user's integers may equal a mark by chance. A text or a UUID cannot. An integer
 * therefore counts only if the server gave the record's id in response to an update that moved a record.
 */
function isSurelyOurs(lab: Lab, record: unknown): boolean {
  const hasMoved = lab.moveResponses.some((body) => mentionsId(lab, body, lab.resource.idOf(record)));
  return Object.entries(lab.marksIn(record)).some(
    ([field, mark]) =>
      lab.resources.marks.isSpare(mark) &&
      (hasMoved || markFormat(fieldAt(lab.draft.example, field)) !== 'integer'),
  );
}

function inOrder(draft: Description): Description {
  const entries = FIELD_ORDER.filter((name) => draft[name] !== undefined).map((name) => [name, draft[name]]);
  return Object.fromEntries(entries) as Description;
}
