/** Says what a run was too short or too slow to test, so that its valid verdict is not overrated. */
import { type History, type Key, NONE, type ResourceShape, type UpdateValue } from '../../src/index.ts';
import { eachClientOp } from '../lib/client-ops.ts';
import { abridged } from '../lib/wording.ts';

const UNSENT_ERRORS: readonly unknown[] = ['not-sent', 'connection-refused'];

interface Exercise {
  readonly succeeded: Set<string>;
  /** An update succeeded while another update of its record was in flight. */
  hasRace: boolean;
}

export function untestedWarning(history: History, shapes: readonly ResourceShape[]): string | undefined {
  const exercises = exercisesByResource(history, shapes);
  const missing: string[] = [];
  const unraced: string[] = [];
  for (const shape of shapes) {
    const { succeeded, hasRace } = exercises.get(shape.name)!;
    const operations = offeredOperations(shape).filter((name) => !succeeded.has(name));
    if (operations.length > 0) missing.push(`no ${operations.join(' or ')} of ${shape.name}`);
    if (succeeded.has('update') && !hasRace) unraced.push(shape.name);
  }
  const gaps: string[] = [];
  if (missing.length > 0) gaps.push(`${abridged(missing)} succeeded (raise --time-limit)`);
  if (unraced.length > 0)
    gaps.push(
      `no two updates of one record of ${abridged(unraced)} overlapped, so no race could lose an update ` +
        '(raise --rate or --concurrency)',
    );
  return gaps.length === 0 ? undefined : `the run left something untested: ${gaps.join('; ')}`;
}

/** A shape from the command line may have only a name. */
function offeredOperations(shape: Partial<ResourceShape>): string[] {
  const offers = {
    create: true,
    read: shape.hasRead,
    update: shape.updatedFields?.length,
    'conditional update': shape.hasConditionalUpdate,
    delete: shape.hasDelete,
    list: shape.hasList,
  };
  return Object.entries(offers).flatMap(([name, isOffered]) => (isOffered ? [name] : []));
}

function exercisesByResource(history: History, shapes: readonly ResourceShape[]): Map<string, Exercise> {
  const exercises = new Map<string, Exercise>(
    shapes.map(({ name }) => [name, { succeeded: new Set(), hasRace: false }]),
  );
  // For each record, the last completion of the updates so far, and of the successful ones.
  const ends = new Map<Key | undefined, { any: number; ok: number }>();
  eachClientOp(history, ({ index, completion, outcome }) => {
    const exercise = exercises.get((history.valueAt(index) as UpdateValue | null)?.resource ?? '');
    if (exercise === undefined || completion === NONE) return;
    const f = history.fAt(index);
    const isOk = outcome === 'ok';
    if (isOk) exercise.succeeded.add(f);
    if (f !== 'update' || UNSENT_ERRORS.includes(history.errorAt(completion))) return;
    if (isOk && (history.valueAt(completion) as UpdateValue).ifMatch)
      exercise.succeeded.add('conditional update');
    if (exercise.hasRace) return;
    const key = history.keyAt(index);
    const { any, ok } = ends.get(key) ?? { any: NONE, ok: NONE };
    exercise.hasRace = index < (isOk ? any : ok);
    ends.set(key, { any: Math.max(any, completion), ok: isOk ? Math.max(ok, completion) : ok });
  });
  return exercises;
}
