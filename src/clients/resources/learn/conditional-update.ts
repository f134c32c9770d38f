/** Learns whether the server really rejects an update that carries an old version. */
import type { Step } from '../../protocol.ts';
import { distinguishingCondition, STALE_WORDS } from './conditions.ts';
import { SAVE_ETAG, withIfMatch, writeIndex } from './item-writes.ts';
import { described, extended, type Lab, lacksBody, lastResponse } from './lab.ts';
import { operationAdvice } from './operation-advice.ts';
import { marksToSend, newMutableMarks } from './update.ts';

export async function learnConditionalUpdate(lab: Lab): Promise<void> {
  const isGiven = Boolean(lab.given.conditionalUpdate);
  const steps = candidateSteps(lab);
  if (lab.given.conditionalUpdate === false || !lab.draft.read || steps.length === 0) return;
  const specimen = await lab.create();
  const read = extended(lab.steps('read'), -1, SAVE_ETAG);
  const first = await lab.query('read', specimen, { read });
  const { version } = first;
  if (version === undefined) {
    if (isGiven) throw lab.misfit('read', [first], 'it gives no version; add "save: { version: PATH }"');
    return;
  }
  const send = async () => {
    const fields = marksToSend(steps, specimen, newMutableMarks(lab));
    const candidate = { conditionalUpdate: steps };
    return {
      fields,
      attempt: await lab.change('conditionalUpdate', specimen, { fields, version }, candidate),
    };
  };
  const current = await send();
  if (current.attempt?.completion.type !== 'ok') {
    const problem = 'an update with the current version was rejected';
    if (isGiven) throw lab.misfit('conditionalUpdate', [first, current.attempt ?? []].flat(), problem);
    return lab.note(`If-Match is not tested, because ${problem}`);
  }
  await lab.readUntil(specimen, ({ record }) => lab.shows(record, current.fields));
  const stale = await send();
  const isApplied = lab.shows((await lab.read(specimen)).record, stale.fields);
  const isIgnored = isApplied && stale.attempt?.completion.type === 'ok';
  const response = isIgnored ? undefined : stale.attempt && lastResponse(stale.attempt);
  const preconditionFailed = distinguishingCondition(response, lastResponse(current.attempt), STALE_WORDS);
  if (preconditionFailed === undefined && !isGiven)
    return lab.note(
      'If-Match is not tested, because the server did not reject an old ETag; ' +
        `if it promises to, ${operationAdvice(lab, 'conditionalUpdate')}`,
    );
  if (isIgnored)
    lab.anomalies.add(
      'two-if-match-winners',
      'the server applied a conditional update with an old version; that is a bug of the server ' +
        'if "conditionalUpdate" sends {version} where the server expects it, ' +
        'and "read" saves a version that each update changes',
      [first, current.attempt, stale.attempt],
    );
  else if (preconditionFailed === undefined && stale.attempt?.completion.type !== 'fail')
    lab.note(
      'the response to a conditional update with an old version does not look like a rejection; ' +
        'if it is one, describe it with "preconditionFailed"',
    );
  const mapping = preconditionFailed === undefined ? {} : { preconditionFailed };
  lab.learn({
    read: described(read),
    conditionalUpdate: described(extended(steps, writeIndex(steps), mapping)),
  });
}

/** The user's steps, or else the update with `If-Match`. Empty if that update is not an HTTP request. */
function candidateSteps(lab: Lab): Step[] {
  const given = lab.steps('conditionalUpdate');
  if (!lacksBody(given)) return given;
  const steps = lab.steps('update').filter(({ save }) => save?.version === undefined);
  const index = writeIndex(steps);
  const { conflict: _conflict, ...write } = steps[index] ?? {};
  return write.request === undefined || write.graphql !== undefined
    ? []
    : steps.with(index, withIfMatch({ ...write, ...given[0] }));
}
