/** Sends the requests of a description without `login`, and notices when its credential has expired. */
import type { HttpDescription } from '../../target/client-description.ts';
import { matches } from '../condition.ts';
import { Obstacle } from '../protocol.ts';
import { type Browser, isDeclared, type Reply, type Visit } from './browser.ts';
import type { Sender } from './connection.ts';
import { CookieJar } from './cookies.ts';
import { barePath, redirection } from './links.ts';

export class FixedCredential implements Sender {
  readonly #description: HttpDescription;
  readonly #jar: CookieJar | undefined;
  /** Whether the requests carry anything that can expire. */
  readonly #canExpire: boolean;
  /** The requests that have succeeded before. */
  readonly #accepted = new Set<string>();

  constructor(description: HttpDescription) {
    const { cookies = false, headers = {}, setUp = [] } = description;
    this.#description = description;
    this.#jar = cookies ? new CookieJar() : undefined;
    this.#canExpire =
      cookies ||
      Object.keys(headers).some((name) => /^(authorization|cookie)$/i.test(name)) ||
      [setUp].flat().some((step) => typeof step === 'object' && step.save !== undefined);
  }

  async send(browser: Browser, visit: Visit): Promise<Reply> {
    const reply = await browser.send({ ...visit, jar: this.#jar });
    if (this.#hasExpired(reply, visit)) {
      const advice = 'describe the login under "login", so that faultline can repeat it';
      throw new Obstacle('unauthenticated', `the status is ${reply.status}; ${advice}`, reply);
    }
    if (reply.isSuccess) this.#accepted.add(visit.step.request!);
    return reply;
  }

  #hasExpired(reply: Reply, visit: Visit): boolean {
    if (matches(this.#description.loggedOut, reply, visit.variables)) return true;
    if (reply.isSuccess || isDeclared(visit, reply)) return false;
    if (reply.status === 401) return this.#accepted.size > 0;
    // A redirect to the same path names another node, such as the leader.
    const isSentAway = barePath(redirection(reply, reply.path)?.path ?? reply.path) !== barePath(reply.path);
    return (reply.status === 403 || isSentAway) && this.#canExpire && this.#accepted.has(visit.step.request!);
  }
}
