/** Learns the request that lists the records, and where they are in its response. */
import type { Step } from '../../protocol.ts';
import type { ResourceAttempt } from '../resource.ts';
import { hasResult, listCandidates, markPlaces, mentionsId } from './identity.ts';
import { dotted, leavesIn, type Path, prefixBefore, segmentsIn } from './json-search.ts';
import { described, extended, type Lab, lastResponse } from './lab.ts';
import { resultAt } from './layout.ts';
import { operationAdvice } from './operation-advice.ts';
import { PageSearch } from './pagination.ts';
import { learnListView, learnView } from './views.ts';

export async function learnList(lab: Lab, skipsPages: boolean): Promise<void> {
  if (lab.given.list === false) return;
  const specimens = [await lab.create(), await lab.create()];
  const tried: ResourceAttempt[] = [];
  for (const candidate of listCandidates(lab)) {
    const attempt = await lab.eventually(
      'list',
      () => lab.query('list', undefined, { list: candidate }),
      (each) => !lastResponse(each)?.isSuccess || resultCandidates(lab, candidate, each).length > 0,
    );
    tried.push(attempt);
    for (const steps of resultCandidates(lab, candidate, attempt)) {
      await learnListedId(lab, steps);
      const paging = await new PageSearch(lab, steps, specimens).run(skipsPages);
      if (paging === undefined) continue;
      lab.learn({ list: described(paging.steps), ...paging.facts });
      return learnListView(lab, specimens);
    }
  }
  const [first] = tried;
  const isAnswered = first !== undefined && lastResponse(first)?.isSuccess;
  const failure = first && `the list failed (${lab.reason(first)})`;
  const cause = isAnswered ? 'the list does not show the id and a written field of a new record' : failure;
  if (lab.draft.list)
    throw lab.misfit('list', tried, `${cause}; check its filter and "result", or write "list: false"`);
  const { list: _view, ...views } = lab.draft.views ?? {};
  lab.learn({ list: false, ...(lab.draft.views && { views }) });
  lab.note(
    `lists are not tested, because ${cause ?? 'no request for them is known'}; ` +
      `to test them, ${operationAdvice(lab, 'list')}`,
  );
}

/**
 * The user's records may fill the first page, so any list whose items have a marked field is a candidate. So
 * is a list whose items have one of our marks, or the id, if it shows the fields under other names.
 */
function resultCandidates(lab: Lab, steps: readonly Step[], attempt: ResourceAttempt): (readonly Step[])[] {
  if (hasResult(steps) || (attempt.pages ?? 0) > 1) return [steps];
  const responses = attempt.exchanges.filter(({ response }) => response?.isSuccess);
  const leaves = responses.flatMap(({ response }) => leavesIn(response!.body));
  // A field may have its text inside an object, as in `title: { rendered }`.
  const rootsOf = (fields: readonly string[]): (Path | undefined)[] =>
    leaves.flatMap(({ path }) =>
      [path, path.slice(0, -1)].flatMap((each) =>
        fields.map((field) => prefixBefore(each, segmentsIn(field))),
      ),
    );
  const marked = leaves
    .filter(({ value }) => lab.hasOurMark(value))
    .map(({ path }) => path.slice(0, path.findIndex((name) => typeof name === 'number') + 1));
  const roots = [...rootsOf(lab.fields), ...marked, ...rootsOf([lab.draft.id!])].filter((root) =>
    root?.some((name) => typeof name === 'number'),
  );
  const results = new Map(roots.map((root) => [resultAt(root!).result, resultAt(root!)]));
  return [...results.values()].slice(0, 3).map((result) => extended(steps, -1, result));
}

/** A list may show the id under another name than a read does. Two records tell the id from a foreign key. */
async function learnListedId(lab: Lab, steps: readonly Step[]): Promise<void> {
  const { records = [] } = await lab.query('list', undefined, { list: steps });
  if (records.some((record) => lab.resource.idOf(record) !== undefined)) return;
  const [first, second] = [...lab.specimens].flatMap((specimen) => {
    const record = records.find((each) => markPlaces(lab, each, specimen).size > 0);
    const places = leavesIn(record).filter(({ value }) => mentionsId(lab, value, specimen.id));
    return record === undefined ? [] : [places.map(({ path }) => dotted(path))];
  });
  const place = first?.find((path) => second?.includes(path));
  if (place !== undefined) learnView(lab, 'list', { [lab.draft.id!]: place });
}
