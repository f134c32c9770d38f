/**
 * Tells the fields that a partial update resets from those that the server derives or advances.
 *
 * Example: after `PATCH {title}`, a record has a new `price`, `slug`, `revision` and `state`. An update that
 * names all fields restores the first three, so the server sets `state` at every update. Further updates of
 * the title give `slug` and `revision` new values, but `price` is 0 each time. Only `price` is reset.
 */
import type { Step } from '../../protocol.ts';
import { sleep } from '../../timers.ts';
import type { ResourceAttempt } from '../resource.ts';
import { commonPrefix, dotted, leavesIn, type Path, partAt, segmentsIn } from './json-search.ts';
import type { Lab } from './lab.ts';

/** A timestamp in seconds has advanced after this time. */
const TICK_MS = 1100;
/** The date of the last change stays the same for a whole day. */
const DATE = /^\d{4}-\d\d-\d\d/;

export interface Reset {
  /** Each field with its values, such as `price from 9.5 to 0`. */
  readonly changes: readonly string[];
  readonly attempts: readonly ResourceAttempt[];
}

/** An update, and the read that shows it. */
interface Shown {
  readonly update: ResourceAttempt;
  readonly read: ResourceAttempt;
}

/** The paths of the example that an update of `field` has changed, although it did not name them. */
export function unnamedChanges(lab: Lab, field: string, before: unknown, after: unknown): Path[] {
  const paths = leavesIn(lab.draft.example)
    .map(({ path }) => path)
    .filter((path) => dotted(path) !== lab.draft.id);
  // Many servers merge only the top level, so an update of `author.name` names all of `author`.
  const depth = commonPrefix(paths.map((path) => path.slice(0, -1))).length + 1;
  const named = dotted(segmentsIn(field).slice(0, depth));
  return paths.filter(
    (path) => dotted(path.slice(0, depth)) !== named && textAt(before, path) !== textAt(after, path),
  );
}

/** Repeats the partial update of `field` on a new record. Undefined if that update resets nothing. */
export async function resetBy(lab: Lab, steps: readonly Step[], field: string): Promise<Reset | undefined> {
  const specimen = await lab.create();
  const send = async (update: readonly Step[]): Promise<Shown | undefined> => {
    const fields = lab.newMarks([field]);
    const attempt = await lab.change('update', specimen, { fields }, { update });
    if (attempt?.completion.type !== 'ok') return undefined;
    const read = await lab.readUntil(specimen, ({ record }) => lab.shows(record, fields));
    return lab.shows(read.record, fields) ? { update: attempt, read } : undefined;
  };
  const before = await lab.read(specimen);
  const first = await send(steps);
  if (first === undefined || !before.record) return undefined;
  const whole = await send(JSON.parse(JSON.stringify(steps).replaceAll('{changes', '{record')) as Step[]);
  await sleep(TICK_MS);
  const repeats = [await send(steps), await send(steps)];
  const paths = unnamedChanges(lab, field, before.record, first.read.record).filter((path) => {
    const value = partAt(first.read.record, path);
    // If the server rejects the whole record, only an emptied field is clearly not derived.
    const isKeptIfNamed = whole ? textAt(whole.read.record, path) === textAt(before.record, path) : !value;
    const isConstant = repeats.every(
      (each) => each === undefined || textAt(each.read.record, path) === textAt(first.read.record, path),
    );
    return isKeptIfNamed && isConstant && !DATE.test(String(value));
  });
  if (paths.length === 0) return undefined;
  return {
    changes: paths.map(
      (path) => `${dotted(path)} from ${textAt(before.record, path)} to ${textAt(first.read.record, path)}`,
    ),
    attempts: [before, first.update, first.read],
  };
}

function textAt(record: unknown, path: Path): string {
  return JSON.stringify(partAt(record, path) ?? null);
}
