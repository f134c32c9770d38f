/** Sends the steps of one login, and collects what they yield. */
import { type DriverHost, Obstacle } from '../protocol.ts';
import type { Browser, Reply, Visit } from './browser.ts';
import type { Sender } from './connection.ts';
import { CookieJar } from './cookies.ts';
import { barePath, redirection } from './links.ts';
import { isReadOnly, requestLine } from './message.ts';
import { possibleTokens, type Tokens } from './tokens.ts';

export class Credential implements Sender {
  readonly jar: CookieJar | undefined;
  saved: ReadonlyMap<string, unknown> = new Map();
  tokens: Tokens = new Map();
  readonly #loginPaths = new Set<string>();
  readonly #host: DriverHost;
  #hasPosted = false;

  constructor(host: DriverHost, keepsCookies: boolean) {
    this.#host = host;
    this.jar = keepsCookies ? new CookieJar() : undefined;
  }

  /** The root never counts as the login page, because a successful write may redirect there too. */
  redirectsToLogin(reply: Reply): boolean {
    const path = barePath(redirection(reply, reply.path)?.path ?? '');
    return path !== '' && this.#loginPaths.has(path);
  }

  async send(browser: Browser, given: Visit): Promise<Reply> {
    const visit = { ...given, jar: this.jar, isLogin: true };
    const reply = await browser.send(visit);
    const isRead = isReadOnly(requestLine(visit.step).method);
    if (isRead && this.#hasPosted) return reply;
    if (reply.status! >= 400) return reply;
    this.tokens = possibleTokens(reply, this.jar?.values ?? {});
    this.#host.hide([...this.tokens.values()]);
    if (!isRead || reply.page?.asksForPassword) this.#loginPaths.add(barePath(reply.path));
    if (isRead) return reply;
    this.#hasPosted = true;
    const to = reply.status === 302 || reply.status === 303 ? redirection(reply, reply.path) : undefined;
    // The next page has the CSRF token of the new session. An API may lack that page, so any status will do.
    const landing = to ? await browser.send({ ...visit, step: { request: 'GET /' }, path: to.path }) : reply;
    const isBack = landing.page?.asksForPassword && this.#loginPaths.has(barePath(landing.path));
    if (isBack && visit.step.expect === undefined)
      throw new Obstacle('unauthenticated', 'the system shows the login form again', reply);
    if (to === undefined) return reply;
    // A page that a logged-in user is sent to does not show a refusal.
    if (!isBack) this.#loginPaths.delete(barePath(landing.path));
    return { ...reply, isSuccess: true };
  }
}
