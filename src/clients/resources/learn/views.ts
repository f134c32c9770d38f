/**
 * Learns where a create and a list show the fields of a record. Say a read returns `{ id, title, text }`, and
 * an item of the list is `{ id, heading, text: null }`. The list's view is then `{ title: heading, text:
 * false }`, so the run looks for the title under `heading`, and checks the text only in reads.
 */
import type { RecordView, ViewedOperation } from '../../../target/resource-description.ts';
import { fieldAt } from '../paths.ts';
import { markPlaces } from './identity.ts';
import { dotted } from './json-search.ts';
import type { Lab, Specimen } from './lab.ts';
import { marksToSend, newMutableMarks } from './update.ts';

/** A record as an operation has returned it. */
type Shown = readonly [specimen: Specimen, record: unknown];

/** Adds entries to a view. An entry that the user has given stays as it is. */
export function learnView(lab: Lab, operation: ViewedOperation, view: RecordView): void {
  if (Object.keys(view).length === 0) return;
  const { views } = lab.draft;
  const merged = { ...views?.[operation], ...view, ...lab.given.views?.[operation] };
  lab.learn({ views: { ...views, [operation]: merged } });
}

export function learnCreateView(lab: Lab, specimen: Specimen): void {
  learnView(lab, 'create', viewOf(lab, [[specimen, specimen.creation.record]]));
}

export async function learnListView(lab: Lab, specimens: readonly Specimen[]): Promise<void> {
  const list = await lab.query('list');
  const listed = specimens.map((specimen): Shown => [specimen, lab.listed(list, specimen.id)]);
  learnView(
    lab,
    'list',
    viewOf(
      lab,
      listed.filter(([, record]) => record !== undefined),
    ),
  );
}

/** A value under another name may be a copy that only a create makes, such as a slug. An update tells. */
export async function dropCopiesFromListView(lab: Lab): Promise<void> {
  const changes = newMutableMarks(lab);
  const moved = Object.keys(changes).filter(
    (field) => lab.draft.views?.list?.[field] && lab.given.views?.list?.[field] === undefined,
  );
  const action = lab.draft.update ? 'update' : 'conditionalUpdate';
  if (moved.length === 0 || !lab.draft[action] || !lab.draft.read) return;
  const specimen = await lab.create();
  const { version } = await lab.read(specimen);
  await lab.change(action, specimen, { fields: marksToSend(lab.steps(action), specimen, changes), version });
  const unchanged = async (): Promise<string[]> => {
    const marks = lab.marksIn(lab.listed(await lab.query('list'), specimen.id));
    return moved.filter((field) => marks[field] !== changes[field]);
  };
  const copies = await lab.eventually('list', unchanged, ({ length }) => length === 0);
  learnView(lab, 'list', Object.fromEntries(copies.map((field) => [field, false])));
}

/** A field needs no entry if a record has it at its own path, or if no record has anything there. */
function viewOf(lab: Lab, shown: readonly Shown[]): RecordView {
  const entries = lab.fields.flatMap((field): [string, string | false][] => {
    if (shown.some(([{ fields }, record]) => lab.marksIn(record)[field] === fields[field])) return [];
    const [place, ...others] = shown.map(([specimen, record]) =>
      markPlaces(lab, record, specimen).get(field),
    );
    if (place && others.every((other) => other && dotted(other) === dotted(place)))
      return [[field, dotted(place)]];
    return shown.some(([, record]) => fieldAt(record, field) !== undefined) ? [[field, false]] : [];
  });
  return Object.fromEntries(entries);
}
