/** Derives the condition that tells one observed response from the response to a successful request. */
import type { ResponseCondition } from '../../../target/client-description.ts';
import type { Response } from '../../protocol.ts';
import { leavesIn, partAt, withPart } from './json-search.ts';

/** The words for a cause, for a server that gives the same status or code to all of its errors. */
export const MISSING_WORDS = /not.?found|no such|does not exist|no values? (were|present)|no rows/i;
export const TAKEN_WORDS = /duplicate|unique|already (exists|been taken|taken|in use)/i;
export const STALE_WORDS = /conflict|stale|precondition|optimistic/i;

/** Undefined if nothing reliable tells the responses apart. */
export function distinguishingCondition(
  response: Response | undefined,
  success: Response | undefined,
  words: RegExp,
): ResponseCondition | undefined {
  if (response === undefined) return undefined;
  const { status, rows, body, text, errorCodes = [] } = response;
  if (!response.isSuccess) {
    if (status === undefined) return errorCodes[0];
    if (status >= 400 && status < 500) return status;
    // A fault causes server errors too, so their status alone means nothing.
    const contains = words.exec(text)?.[0];
    return contains === undefined ? undefined : { status, contains };
  }
  if (rows !== undefined) return rows === 0 && success?.rows !== 0 ? { rows } : undefined;
  if (status !== success?.status) return status;
  if (Array.isArray(body) && body.length === 0) return text === success?.text ? undefined : { body: [] };
  const emptied = leavesIn(body).filter(
    ({ path, value }) =>
      !value && path.every((name) => typeof name === 'string') && partAt(success?.body, path),
  );
  // A number such as a duration can be 0 by chance. It counts only as the number of records, which was 1.
  const sign =
    emptied.find(({ value }) => value !== 0) ?? emptied.find(({ path }) => partAt(success?.body, path) === 1);
  return sign && { body: withPart({}, sign.path, sign.value) };
}
