/**
 * Notices that a server has stopped accepting the clients' session, if it says so with an unusual status.
 *
 * Example: `setUp` saves a token, and 30 s later every write gets 400 or 419. The server works, so that is no
 * outage. A 400 may also be about one record, such as a deleted one. So the session is suspected only while
 * some function has been refused for several records, without a success in between. The liveness model takes
 * such refusals for a lockout only if they last until the end of the run.
 */
import type { Completion, Invocation } from '../../core/history/op.ts';
import type { Attempt } from '../link.ts';
import type { Section } from '../sections.ts';
import { REPEAT_STATUSES } from './indefinite-statuses.ts';

/** These statuses are about the data, the load or a proxy's timeout. */
const OTHER_CAUSES: readonly unknown[] = [...REPEAT_STATUSES, 408, 425, 499];
/** A driver with `login` has already logged in again after these statuses. */
const LOGIN_STATUSES: readonly unknown[] = [401, 403];
/** Fewer failed requests of a function prove no outage either. */
const REFUSALS_MIN = 3;

export class SessionExpiry {
  /** By function, the records or operations that have been refused since its latest success. */
  readonly #refused = new Map<string, Set<unknown>>();
  readonly #hasRecordKeys: boolean;

  constructor(hasRecordKeys: boolean) {
    this.#hasRecordKeys = hasRecordKeys;
  }

  /** The completion of an operation of the load, with `unauthenticated` if its session seems to be over. */
  completionOf({ f, key }: Invocation, section: Section | undefined, attempt: Attempt): Completion {
    const { completion, ending } = attempt;
    if (completion.type === 'ok') this.#refused.delete(f);
    if (completion.type === 'ok' || section === undefined || ending?.isDeclared !== false) return completion;
    const { status = 0 } = ending.response;
    const advice = adviceFor(section);
    if (advice === undefined || !mayRefuseSession(status, section)) return completion;
    const own = this.#refused.get(f) ?? new Set();
    this.#refused.set(f, own);
    if (own.size < REFUSALS_MIN) own.add(this.#hasRecordKeys && key !== undefined ? key : attempt);
    if (![...this.#refused.values()].some(({ size }) => size >= REFUSALS_MIN)) return completion;
    const message = `the status is ${status}; if the session has expired, ${advice}`;
    return { ...completion, type: 'info', error: 'unauthenticated', message };
  }
}

function mayRefuseSession(status: number, { login }: Section): boolean {
  if (login.length > 0 && LOGIN_STATUSES.includes(status)) return false;
  return status >= 400 && status < 500 && !OTHER_CAUSES.includes(status);
}

/** Undefined if the requests carry nothing that the server has issued during the run. */
function adviceFor({ login, setUp, given }: Section): string | undefined {
  if (login.length > 0) return 'describe this response under "loggedOut", so that faultline repeats "login"';
  const hasSession = given.cookies === true || setUp.some(({ save }) => save !== undefined);
  return hasSession ? 'describe the login under "login", and this response under "loggedOut"' : undefined;
}
