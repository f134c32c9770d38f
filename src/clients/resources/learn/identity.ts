/** Finds the id of a record: the value with which a read shows that record, and not its sibling. */
import type { Step } from '../../protocol.ts';
import type { RecordId, ResourceAttempt } from '../resource.ts';
import { collectionPath, idRank, itemPaths, listPaths, parseCollection } from './conventions.ts';
import {
  commonPrefix,
  dotted,
  leavesIn,
  linkedPath,
  type Path,
  partAt,
  prefixBefore,
  ranked,
  segmentsIn,
} from './json-search.ts';
import { type DoesNotFit, type Lab, lastResponse, type Specimen } from './lab.ts';

export type Pair = readonly [Specimen, Specimen];

/** Where a create shows a value that may be the id. */
export interface IdSource {
  /** `described`: the create already yields the id, from its `save` or from the `{key}` in its path. */
  readonly place: 'described' | 'response' | 'location' | 'sent';
  /** The position of the create's step. */
  readonly step: number;
  readonly path: Path;
}

/** A request that has shown each of two records, and where their parts were. */
export interface Sighting {
  readonly action: 'read' | 'list';
  readonly steps: readonly Step[];
  readonly source: IdSource;
  readonly attempt: ResourceAttempt;
  /** The path of each field that kept its mark. */
  readonly places: ReadonlyMap<string, Path>;
  /** Undefined if the record does not show its id. */
  readonly idPlace: Path | undefined;
  /** The record shows its id as a number. */
  readonly hasNumericId: boolean;
}

const SOURCES_MAX = 6;

export async function findRecords(lab: Lab, pair: Pair): Promise<Sighting | DoesNotFit> {
  const sources = idSources(lab, pair);
  const tried: ResourceAttempt[] = [];
  const sweep = async (action: Sighting['action']): Promise<Sighting | undefined> => {
    for (const source of sources)
      for (const steps of action === 'read' ? readCandidates(lab, pair[0], source) : listCandidates(lab)) {
        const found = await sighting(lab, pair, { action, steps, source }, tried);
        if (found !== undefined) return found;
      }
    return undefined;
  };
  for (const action of ['read', 'list'] as const) {
    if (lab.given[action] === false || (!lab.given[action] && !collectionPath(lab))) continue;
    const found = await lab.eventually(action, () => sweep(action), Boolean);
    // A lagging record may have appeared in the middle of the sweep, after the likelier candidates.
    if (found !== undefined) return found.attempt === tried[0] ? found : ((await sweep(action)) ?? found);
    if (lab.given[action]) break;
  }
  const shown = tried.find((attempt) => lastResponse(attempt)?.isSuccess) ?? tried[0];
  const problem = `no read shows the new record, and only that one; ${advice(lab, pair[0], shown)}`;
  return lab.misfit('read', [pair[0].creation, ...(shown ? [shown] : [])], problem);
}

/**
 * Finds a request that shows the second record, but not the first. `isShared` means that both have the same
 * `id`. `own` reads the path to which the records were posted.
 */
export async function replacedId(
  lab: Lab,
  pair: Pair,
  own: readonly Step[] | undefined,
): Promise<{ readonly id?: RecordId | undefined; readonly isShared: boolean } | undefined> {
  const showsOnlySecond = async (action: 'read' | 'list', steps: readonly Step[], ids: unknown[] = []) => {
    const shows = async (i: number): Promise<boolean> => {
      const attempt = await lab.query(action, { ...pair[i]!, id: ids[i] as RecordId }, { [action]: steps });
      const { isSuccess, body } = lastResponse(attempt) ?? {};
      return Boolean(isSuccess) && markPlaces(lab, attempt.records ?? body, pair[i]!).size > 0;
    };
    return (await shows(1)) && !(await shows(0));
  };
  const canRead = lab.given.read ?? collectionPath(lab);
  for (const source of canRead ? idSources(lab, pair, true) : []) {
    const ids = pair.map((specimen) => idFrom(lab, source, specimen));
    for (const steps of readCandidates(lab, pair[1], source))
      if (await showsOnlySecond('read', steps, ids))
        return { id: ids[0], isShared: `${ids[0]}` === `${ids[1]}` };
  }
  for (const steps of [...(own ? [own] : []), ...(lab.given.list === false ? [] : listCandidates(lab))])
    if (await showsOnlySecond('list', steps)) return { isShared: false };
  return undefined;
}

function advice(lab: Lab, specimen: Specimen, read: ResourceAttempt | undefined): string {
  const places = [...markPlaces(lab, read && lastResponse(read)?.body, specimen).values()];
  if (places.length > 0)
    return `the response has a written value at "${dotted(places[0]!)}", so check "result", "id" and {id}`;
  if (lab.given.read) return 'check "read", and that the response to "create" has the id';
  return `add the request that reads one record, as in "read: 'GET /PATH/{id}'"`;
}

/** Where the data shows the marks. A field of the same name wins over a copy, such as a slug. */
export function markPlaces(lab: Lab, data: unknown, { fields }: Specimen): Map<string, Path> {
  const leaves = leavesIn(data);
  const places = new Map<string, Path>();
  for (const [field, mark] of Object.entries(fields)) {
    const segments = segmentsIn(field);
    const example = partAt(lab.draft.example, segments);
    const holders = leaves.filter(({ value }) => lab.resources.marks.markIn(example, value) === mark);
    const shortest = ranked(holders, ({ value }) => String(value).length);
    const [best] = ranked(shortest, ({ path }) => Number(!path.includes(segments.at(-1)!)));
    if (best === undefined) continue;
    // A server may return a text inside an object, as in `title: { raw, rendered }`.
    const outer = best.path.slice(0, -1);
    const isInside = outer.at(-1) === segments.at(-1) && best.path.at(-1) !== segments.at(-1);
    const isWhole = isInside && lab.resources.marks.markIn(example, partAt(data, outer)) === mark;
    places.set(field, isWhole ? outer : best.path);
  }
  return places;
}

export function idFrom(
  lab: Lab,
  { place, step, path }: IdSource,
  { creation, sent }: Specimen,
): RecordId | undefined {
  if (place === 'described') return creation.id;
  const response = creation.exchanges.at(step)?.response;
  if (place === 'location') return recordId(lab, response?.headers?.location);
  return recordId(lab, partAt(place === 'sent' ? sent : response?.body, path));
}

export function mentionsId(lab: Lab, data: unknown, id: RecordId | undefined): boolean {
  return id !== undefined && leavesIn(data).some(({ value }) => String(recordId(lab, value)) === String(id));
}

/** The value as the run's client would take it for an id: a link stands for its last segment. */
function recordId(lab: Lab, value: unknown): RecordId | undefined {
  return lab.resources.resource(lab.name, { ...lab.draft, id: 'id' }).idOf({ id: value });
}

function idSources(lab: Lab, [first, second]: Pair, mayBeShared = false): IdSource[] {
  const steps = lab.steps('create');
  const described: IdSource = { place: 'described', step: -1, path: [] };
  if (steps.some(({ save }) => save?.id !== undefined)) return [described];
  // Positions count from the end, since a login may precede the create's own requests.
  const received = steps.flatMap((_, i): IdSource[] => {
    const step = i - steps.length;
    const leaves = leavesIn(first.creation.exchanges.at(step)?.response?.body);
    const fields = leaves.map(({ path }): IdSource => ({ place: 'response', step, path }));
    return [...fields, { place: 'location', step, path: [] }];
  });
  const sent = leavesIn(first.sent).map(({ path }): IdSource => ({ place: 'sent', step: -1, path }));
  const rank = ({ path }: IdSource): number => {
    if (lab.given.id !== undefined && prefixBefore(path, segmentsIn(lab.given.id))) return -1;
    const isWritten = sent.some((each) => each.path.at(-1) === path.at(-1));
    const byName = path.length === 0 ? 1.5 : idRank(String(path.at(-1)));
    return isWritten ? Math.max(byName, 1) + 0.25 : byName;
  };
  const byValues = new Map<string, IdSource>();
  for (const source of ranked([...received, ...sent, described], rank)) {
    const ids = [idFrom(lab, source, first), idFrom(lab, source, second)];
    if (ids.includes(undefined) || (String(ids[0]) === String(ids[1]) && !mayBeShared)) continue;
    if (!byValues.has(ids.join())) byValues.set(ids.join(), source);
  }
  return [...byValues.values()].slice(0, SOURCES_MAX);
}

/** Whether the server has given each record an id of its own, as far as that shows without a read. */
export function hasDistinctIds(lab: Lab, pair: Pair): boolean {
  const isId = ({ place, path }: IdSource): boolean =>
    place !== 'sent' && (path.length === 0 || idRank(String(path.at(-1))) <= 2);
  return idSources(lab, pair).some(isId);
}

function readCandidates(lab: Lab, specimen: Specimen, source: IdSource): Step[][] {
  if (lab.given.read) return [lab.steps('read')];
  const conventional = itemPaths(parseCollection(collectionPath(lab)!), String(source.path.at(-1) ?? 'id'));
  const id = encodeURIComponent(String(idFrom(lab, source, specimen)));
  const response = specimen.creation.exchanges.at(source.step)?.response;
  const links = [response?.headers?.location, ...leavesIn(response?.body).map(({ value }) => value)];
  const linked = links.flatMap((link) => {
    const segments = linkedPath(link)?.split('/') ?? [];
    return segments.includes(id) ? segments.with(segments.lastIndexOf(id), '{id}').join('/') : [];
  });
  // A link could contain the id of this check's parent, which a run does not have.
  const paths = lab.name.includes('{') ? conventional : [...conventional, ...linked];
  return [...new Set(paths)].map((path) => [{ request: `GET ${path}` }]);
}

export function listCandidates(lab: Lab): Step[][] {
  if (lab.draft.list) return [lab.steps('list')];
  const path = collectionPath(lab);
  return path === undefined
    ? []
    : listPaths(parseCollection(path)).map((each) => [{ request: `GET ${each}` }]);
}

export function hasResult(steps: readonly Step[]): boolean {
  return steps.some(({ result }) => result !== undefined);
}

async function sighting(
  lab: Lab,
  pair: Pair,
  candidate: Pick<Sighting, 'action' | 'steps' | 'source'>,
  tried: ResourceAttempt[],
): Promise<Sighting | undefined> {
  const { action, steps, source } = candidate;
  const views: { attempt: ResourceAttempt; data: unknown; places: Map<string, Path>; idPlaces: Path[] }[] =
    [];
  for (const [i, specimen] of pair.entries()) {
    const id = idFrom(lab, source, specimen);
    const attempt = await lab.query(action, { ...specimen, id }, { [action]: steps });
    tried.push(attempt);
    const response = lastResponse(attempt);
    const raw = attempt.records ?? (response?.isSuccess ? response.body : undefined);
    const data = hasResult(steps) ? (attempt.record ?? attempt.records) : raw;
    const places = markPlaces(lab, data, specimen);
    if (places.size === 0 || (action === 'read' && markPlaces(lab, data, pair[1 - i]!).size > 0))
      return undefined;
    const idPlaces = placesOfId(
      lab,
      data,
      id,
      commonPrefix([...places.values()].map((path) => path.slice(0, -1))),
      source,
    );
    if (idPlaces.length === 0 && (action === 'list' || source.place === 'sent')) return undefined;
    views.push({ attempt, data, places, idPlaces });
  }
  const { attempt, data, places, idPlaces } = views[0]!;
  // A foreign key can equal the id of one record, but not the ids of both.
  const idPlace = idPlaces.find((path) => views[1]!.idPlaces.some((other) => other.at(-1) === path.at(-1)));
  const hasNumericId = idPlace !== undefined && typeof partAt(data, idPlace) !== 'string';
  return { ...candidate, attempt, places, idPlace, hasNumericId };
}

/** The paths at which the record that contains `holder` shows the id, the likeliest first. */
function placesOfId(lab: Lab, data: unknown, id: unknown, holder: Path, source: IdSource): Path[] {
  const item = holder.slice(0, holder.findIndex((name) => typeof name === 'number') + 1);
  const paths = leavesIn(data)
    .filter(({ value }) => String(recordId(lab, value)) === String(id))
    .map(({ path }) => path)
    .filter((path) => commonPrefix([item, path]).length === item.length)
    .filter((path) => lab.given.id === undefined || prefixBefore(path, segmentsIn(lab.given.id)));
  const byName = ranked(paths, (path) =>
    path.at(-1) === source.path.at(-1) ? -1 : idRank(`${path.at(-1)}`),
  );
  return ranked(byName, (path) => -commonPrefix([holder.slice(0, path.length - 1), path]).length);
}
