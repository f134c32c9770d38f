/** Describes an attempt whose response does not fit the description. */
import type { Misfit } from '../target/described-client.ts';
import type { Attempt } from './link.ts';
import type { Session } from './session.ts';

/** A system may reject a correct step while it is still starting, as before its migrations have run. */
export const REJECTED_MS_MAX = 10_000;

const EXCHANGES_MAX = 6;
/** Statuses with which a server asks for a retry. */
const RETRY_STATUSES: readonly unknown[] = [408, 425, 429];

/** What servers say if they reject a login, or do not have the database. */
const LOGIN_ERROR =
  /password|authenticat|access.(denied|refused)|not authorized|does not exist|unknown database/i;

/** Whether the server has responded in a way that a retry is unlikely to change. */
export function isRejected({ completion: { type, error, message }, exchanges }: Attempt): boolean {
  const response = exchanges.at(-1)?.response;
  const { status = 0 } = response ?? {};
  if (error === 'connection-refused') return LOGIN_ERROR.test(message ?? '');
  if (error === 'response-too-large') return true;
  if (error === 'rate-limited') return false;
  if (type === 'ok' || response === undefined) return error === 'client-error';
  if (response.isServerError) return false;
  if (status >= 500 || RETRY_STATUSES.includes(status) || error === 'not-leader') return false;
  // An error inside a transaction is `unavailable` too, but has a message.
  return error !== 'connection-lost' && (error !== 'unavailable' || message !== undefined);
}

/** Without `problem`, the last attempt says what is wrong. */
export function misfitOf(
  session: Session,
  place: string,
  attempts: readonly Attempt[],
  problem?: string,
): Misfit {
  const { error, message } = attempts.at(-1)!.completion;
  const exchanges = attempts.flatMap((each) => each.exchanges).slice(-EXCHANGES_MAX);
  return {
    place,
    problem: session.shown(problem ?? message ?? `it ended with the error "${error}"`),
    exchanges: exchanges.map((each) => session.shownExchange(each)),
  };
}

/** The last request with its response, or the problem if nothing was sent. */
export function failureText({ exchanges, problem }: Misfit): string {
  const last = exchanges.at(-1);
  return last === undefined ? problem : `${last.request}: ${last.response}`;
}
