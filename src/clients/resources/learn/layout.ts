/**
 * Turns the places at which a read showed the marks into a description. A description has one path for each
 * field, so the example takes the shape in which records are read, and the request's template restores the
 * shape in which they are sent. If the user's own templates fix the example's shape, a view has the paths.
 */
import type { ExampleRecord } from '../../../target/resource-description.ts';
import type { Step } from '../../protocol.ts';
import { isObject, placeholdersIn } from '../../template.ts';
import type { ResourceOperation } from '../descriptions.ts';
import type { Wrapper } from './conventions.ts';
import { hasResult, idFrom, type Pair, type Sighting } from './identity.ts';
import {
  commonPrefix,
  dotted,
  type Path,
  partAt,
  prefixBefore,
  segmentsIn,
  withPart,
} from './json-search.ts';
import { described, extended, type Lab, lacksBody } from './lab.ts';
import { exampleWithOwnKeys } from './sent-ids.ts';

/** The templates of the bodies that an update may need. */
export interface BodyFormat {
  /** Undefined if the format cannot leave out fields. */
  readonly partial: unknown;
  readonly whole: unknown;
  /** The whole record, which repeats its id. */
  readonly wholeWithId: unknown;
}

interface Shape {
  readonly example: ExampleRecord;
  readonly wrap: Wrapper['wrap'];
  /** The wrapper that the user wrote into the example. */
  readonly outer: Path;
  /** The part of the record that is sent as it is. Undefined if each field has a path of its own. */
  readonly sentPart: Path | undefined;
  /** The sent fields, each with its placeholder. */
  readonly spelledOut: ExampleRecord;
}

/** `plain` has the fields of the given example in which no read has shown a mark. */
export async function learnLayout(
  lab: Lab,
  wrapper: Wrapper,
  pair: Pair,
  sighting: Sighting,
  plain: readonly string[],
): Promise<BodyFormat> {
  const { action, steps, source, idPlace, attempt } = sighting;
  const { given } = lab;
  // The user's own templates refer to the example as it is.
  const hasBody = (action: ResourceOperation): boolean => !lacksBody(lab.steps(action, given));
  const isFixed = (['create', 'update', 'conditionalUpdate'] as const).some(
    (action) => hasBody(action) || placeholdersIn(given[action]).some(({ name }) => /^record\b/.test(name)),
  );
  const root = recordRoot(lab, sighting, isFixed);
  const paths = new Map<string, string>();
  const view: Record<string, string> = {};
  for (const [field, place] of sighting.places) {
    const path = dotted(place.slice(root.length));
    paths.set(field, isFixed ? field : path);
    if (isFixed && path !== field) view[field] = path;
  }
  const required = [given.fields, given.unique].flatMap((names) => names ?? []);
  const lost = paths.size === 0 ? lab.fields[0] : required.find((field) => !paths.has(field));
  if (lost !== undefined) {
    const problem = `"${lost}" does not keep the value that a create writes; name only fields that do`;
    throw lab.misfit('fields', [pair[0].creation, attempt], problem);
  }
  const dropped = lab.fields.filter((field) => !paths.has(field));
  // The server has accepted marks in these fields, so they need not repeat a value that may be a key.
  const isRisky = dropped.length > 0 && (await lab.guard.objection([...paths.keys()])) !== undefined;
  const shape = shapeFor(exampleWithOwnKeys(lab, dropped, isRisky), paths, wrapper);
  const unmarked = (isRisky ? [] : plain).map((field) => learnedPath(field, shape)).join(', ');
  if (unmarked) lab.note(`these fields keep the example's value, since no other was read back: ${unmarked}`);
  const hasId = idPlace !== undefined && commonPrefix([root, idPlace]).length === root.length;
  const id = given.id ?? (hasId ? dotted(idPlace.slice(root.length)) : 'id');
  const renamed = (fields: readonly string[]): string[] => fields.map((field) => paths.get(field) ?? field);
  const template = (name: string): string | undefined =>
    shape.sentPart && `{${dotted([name, ...shape.sentPart])}}`;
  const record = template('record') ?? shape.spelledOut;
  let create = lab.steps('create');
  if (!hasBody('create')) create = create.with(0, { ...create[0], json: shape.wrap(record) });
  lab.learn({
    example: shape.example,
    id,
    fields: [...paths.values()],
    ...(Object.keys(view).length > 0 && {
      views: { ...given.views, [action]: { ...view, ...given.views?.[action] } },
    }),
    ...(given.unique && { unique: renamed(given.unique) }),
    ...(given.immutable && { immutable: renamed(given.immutable) }),
    create: described(withIdSource(create, sighting, id)),
    read: false,
    [action]: described(hasResult(steps) ? steps : extended(steps, -1, resultAt(root))),
  });
  lab.guard.noteProof(isRisky ? [...paths.keys(), ...dropped] : [...paths.keys()]);
  for (const specimen of lab.specimens) {
    specimen.id = idFrom(lab, source, specimen);
    const kept = Object.entries(specimen.fields).filter(([field]) => paths.has(field));
    specimen.fields = Object.fromEntries(kept.map(([field, mark]) => [paths.get(field), mark]));
  }
  // An id from a Location header is a text, which a typed server rejects in a body.
  const sentId = source.place === 'location' && sighting.hasNumericId ? '{id|integer}' : '{id}';
  return {
    partial: shape.sentPart && shape.wrap(template('changes'), sentId),
    whole: shape.wrap(record, sentId),
    wholeWithId: shape.wrap({ ...shape.spelledOut, [id.includes('.') ? 'id' : id]: sentId }, sentId),
  };
}

/** A name in a result's path applies to each item of a list, so the path needs no positions. */
export function resultAt(path: Path): Step {
  const result = dotted(path.filter((name) => typeof name === 'string'));
  return result === '' ? {} : { result };
}

function recordRoot(lab: Lab, { action, steps, places, idPlace }: Sighting, isFixed: boolean): Path {
  const all = [...places.values()];
  if (hasResult(steps)) return all[0]!.slice(0, action === 'list' ? 1 : 0);
  const [unchanged] = [...places]
    .map(([field, place]) => prefixBefore(place, segmentsIn(field)))
    .filter((prefix) => prefix !== undefined);
  if (unchanged !== undefined && (isFixed || idPlace === undefined)) return unchanged;
  const aroundGivenId = idPlace && lab.given.id && prefixBefore(idPlace, segmentsIn(lab.given.id));
  return aroundGivenId || commonPrefix([...all, idPlace ?? all[0]!].map((path) => path.slice(0, -1)));
}

/** `paths` maps the path of each field in the example to its path in a record that was read. */
function shapeFor(example: ExampleRecord, paths: ReadonlyMap<string, string>, wrapper: Wrapper): Shape {
  const pairs = [...paths].map(([sent, read]) => ({ sent: segmentsIn(sent), read: segmentsIn(read) }));
  const isSame = [...paths].every(([sent, read]) => sent === read);
  // The user may have written the wrapper into the example.
  const outer = isSame ? [] : commonPrefix(pairs.map(({ sent }) => sent.slice(0, -1)));
  const inner = partAt(example, outer) as ExampleRecord;
  const wrap: Shape['wrap'] = (record, id) => {
    const body = withPart(example, outer, record);
    const isJsonApi = id !== undefined && dotted(outer) === 'data.attributes';
    return wrapper.wrap(isJsonApi ? withPart(body, ['data', 'id'], id) : body, id);
  };
  const moves = pairs.map(({ sent, read }) => ({ sent: sent.slice(outer.length), read }));
  let spelledOut = inner;
  let reshaped: ExampleRecord = {};
  for (const { sent, read } of moves) {
    spelledOut = withPart(spelledOut, sent, `{record.${dotted(read)}}`) as ExampleRecord;
    reshaped = withPart(reshaped, read, partAt(inner, sent)) as ExampleRecord;
  }
  const [prefix, ...others] = moves.map(({ sent, read }) => prefixBefore(read, sent));
  if (prefix && isObject(inner) && others.every((other) => other && dotted(other) === dotted(prefix)))
    return {
      example: withPart({}, prefix, inner) as ExampleRecord,
      wrap,
      outer,
      sentPart: prefix,
      spelledOut,
    };
  return { example: reshaped, wrap, outer, sentPart: undefined, spelledOut };
}

/** A field that has moved from the example into the template of the create keeps its path. */
function learnedPath(field: string, { outer, sentPart }: Shape): string {
  const path = segmentsIn(field);
  const isInExample = sentPart !== undefined && commonPrefix([outer, path]).length === outer.length;
  return isInExample ? dotted([...sentPart, ...path.slice(outer.length)]) : field;
}

function withIdSource(create: readonly Step[], { source }: Sighting, id: string): readonly Step[] {
  const { place, step, path } = source;
  if (place === 'described' || place === 'sent') return create;
  if (place === 'location') return extended(create, step, { save: { id: 'header:location' } });
  const root = prefixBefore(path, segmentsIn(id));
  if (root !== undefined && hasResult(create)) return create;
  if (root !== undefined && create.length === 1) return extended(create, step, resultAt(root));
  return extended(create, step, { save: { id: dotted(path) || '.' } });
}
