/** What the experiments on updates and deletes share: where they may write, and how they send a version. */
import type { Attempt } from '../../link.ts';
import type { Step } from '../../protocol.ts';
import { placeholdersIn } from '../../template.ts';
import { HEADERS, writablePath } from './conventions.ts';
import { extended, type Lab, lastResponse } from './lab.ts';

export const SAVE_ETAG: Step = { save: { version: 'header:etag' } };

/** The statuses with which a server asks for the record's version. */
export const VERSION_REQUIRED: readonly unknown[] = [409, 412, 428];

export function itemPath(lab: Lab): string | undefined {
  return writablePath(lab.steps('read'));
}

export function withIfMatch(step: Step): Step {
  return { ...step, headers: { ...step.headers, [HEADERS.version]: '{version}' } };
}

/** The write after a read of its version, if the server has rejected the write for the lack of one. */
export function versionedSteps(lab: Lab, write: Step, rejection: Attempt): Step[] | undefined {
  if (!VERSION_REQUIRED.includes(lastResponse(rejection)?.status)) return undefined;
  const { result: _result, ...read } = extended(lab.steps('read'), 0, SAVE_ETAG)[0]!;
  return [read, { ...withIfMatch(write), conflict: [409, 412] }];
}

/** The position of the step that changes the record, which a read may precede and a poll may follow. */
export function writeIndex(steps: readonly Step[]): number {
  return steps.findLastIndex(({ request = '', until }) => until === undefined && !/^GET\s/.test(request));
}

/** With the create's idempotency key, a server would take each update of a record for a retry. */
export function inheritedHeaders({ headers = {} }: Step): Step['headers'] {
  const inherited = Object.entries(headers).filter(
    ([header, value]) =>
      !/^if-none-match$/i.test(header) && !placeholdersIn(value).some(({ name }) => /^key\b/.test(name)),
  );
  return inherited.length === 0 ? undefined : Object.fromEntries(inherited);
}
