/** Learns the request that lists the records, and where they are in its response. */
import type { Step } from '../../protocol.ts';
import type { ResourceAttempt } from '../resource.ts';
import { hasResult, listCandidates } from './identity.ts';
import { leavesIn, prefixBefore, segmentsIn } from './json-search.ts';
import { described, extended, type Lab, lastResponse } from './lab.ts';
import { resultAt } from './layout.ts';
import { operationAdvice } from './operation-advice.ts';
import { PageSearch } from './pagination.ts';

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
      const paging = await new PageSearch(lab, steps, specimens).run(skipsPages);
      if (paging === undefined) continue;
      lab.learn({ list: described(paging.steps), ...paging.facts });
      return dropAbridgedFields(lab);
    }
  }
  const [first] = tried;
  const isAnswered = first !== undefined && lastResponse(first)?.isSuccess;
  const failure = first && `the list failed (${lab.reason(first)})`;
  const cause = isAnswered ? 'the list does not show the id and a written field of a new record' : failure;
  if (lab.draft.list)
    throw lab.misfit('list', tried, `${cause}; check its filter and "result", or write "list: false"`);
  lab.learn({ list: false });
  lab.note(
    `lists are not tested, because ${cause ?? 'no request for them is known'}; ` +
      `to test them, ${operationAdvice(lab, 'list')}`,
  );
}

/** A list may show only an excerpt of a text, or null. The run would take that for damage. */
async function dropAbridgedFields(lab: Lab): Promise<void> {
  const { records = [] } = await lab.query('list');
  const shown = records.filter((record) => lab.isOurs(record)).map((record) => lab.marksIn(record));
  const written = new Set<unknown>([...lab.specimens].flatMap(({ fields }) => Object.values(fields)));
  const abridged = lab.fields.filter((field) =>
    shown.every((marks) => field in marks && !written.has(marks[field])),
  );
  const fields = lab.fields.filter((field) => !abridged.includes(field));
  if (abridged.length === 0 || fields.length === 0) return;
  const isKept =
    lab.given.fields !== undefined || abridged.some((field) => lab.draft.unique?.includes(field));
  if (!isKept) lab.learn({ fields });
  const consequence = isKept ? '' : ', which goes unchecked';
  lab.note(`the list does not show what was written to ${abridged.join(', ')}${consequence}`);
}

/** The user's records may fill the first page, so any list whose items have a marked field is a candidate. */
function resultCandidates(lab: Lab, steps: readonly Step[], attempt: ResourceAttempt): (readonly Step[])[] {
  if (hasResult(steps) || (attempt.pages ?? 0) > 1) return [steps];
  const responses = attempt.exchanges.filter(({ response }) => response?.isSuccess);
  const roots = responses
    .flatMap(({ response }) => leavesIn(response!.body))
    .flatMap(({ path }) => lab.fields.map((field) => prefixBefore(path, segmentsIn(field))))
    .filter((root) => root?.some((name) => typeof name === 'number'));
  const results = new Map(roots.map((root) => [resultAt(root!).result, resultAt(root!)]));
  return [...results.values()].slice(0, 3).map((result) => extended(steps, -1, result));
}
