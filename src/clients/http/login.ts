/**
 * Keeps the clients of a run logged in. If a node refuses a request, the request is repeated with the newest
 * credential, then after a new login, and at last with each other way of carrying the token.
 */
import type { HttpDescription } from '../../target/client-description.ts';
import { matches } from '../condition.ts';
import type { Attempt } from '../link.ts';
import { isRejected } from '../misfit.ts';
import { type Address, type DriverHost, Obstacle } from '../protocol.ts';
import { placeholdersIn } from '../template.ts';
import { nowMs } from '../timers.ts';
import { type Browser, isDeclared, type Reply, type Visit } from './browser.ts';
import { HttpConnection, type Sender } from './connection.ts';
import { Credential } from './credential.ts';
import { isReadOnly, requestLine } from './message.ts';
import { type Carrier, possibleCarriers, tokenHeader } from './tokens.ts';

/** The pause after a login that failed, or that did not help. */
const LOGIN_PAUSE_MS = 1000;
/** A 403 that no login cures is the system's answer, so its pause doubles up to this limit. */
const FORBIDDEN_PAUSE_MS_MAX = 60_000;

/** Nodes may keep their sessions in memory, so each node has its own credential. */
interface NodeState {
  credential: Credential;
  pending?: Promise<void> | undefined;
  failure?: { readonly attempt: Attempt; readonly atMs: number } | undefined;
  /** The refusals that a new login has not cured, by status and request. */
  readonly pauses: Map<string, { readonly lengthMs: number; readonly untilMs: number }>;
}

export class Login implements Sender {
  readonly #description: HttpDescription;
  readonly #host: DriverHost;
  readonly #open: (address: Address) => Browser;
  readonly #nodes = new Map<string, NodeState>();
  readonly #inFlight = new Set<HttpConnection>();
  /** Steps of `setUp` use this until a login has succeeded. */
  readonly #anonymous: Credential;
  #newest: Credential;
  /** The first carrier is the one in use. */
  #carriers: Carrier[] = [null];
  /** The requests that have succeeded with the carrier in use, or have been refused with every carrier. */
  readonly #settled = new Set<string>();
  #hasWritten = false;
  #search: Promise<unknown> = Promise.resolve();

  constructor(description: HttpDescription, host: DriverHost, open: (address: Address) => Browser) {
    this.#description = description;
    this.#host = host;
    this.#open = open;
    this.#anonymous = new Credential(host, description.cookies !== false);
    this.#newest = this.#anonymous;
  }

  /** The login has its own connection, so that it outlasts an operation that times out. */
  async logIn(address: Address): Promise<Attempt> {
    const credential = new Credential(this.#host, this.#description.cookies !== false);
    const connection = new HttpConnection(this.#open(address), credential);
    this.#inFlight.add(connection);
    const attempt = await this.#host.runLogin(connection);
    this.#inFlight.delete(connection);
    connection.close();
    if (attempt.completion.type !== 'ok') return attempt;
    credential.saved = attempt.saved;
    for (const [name, value] of attempt.saved) this.#host.share(name, value);
    if (this.#newest === this.#anonymous && !this.#isDescribed(credential))
      this.#carriers = possibleCarriers(
        credential.tokens,
        Object.keys(credential.jar?.values ?? {}).length > 0,
      );
    this.#newest = credential;
    this.#node(address).credential = credential;
    return attempt;
  }

  async send(browser: Browser, visit: Visit): Promise<Reply> {
    if (this.#newest === this.#anonymous) return browser.send({ ...visit, jar: this.#anonymous.jar });
    const reply = await this.#sendUntilAccepted(browser, visit);
    if (this.#isLoggedOut(reply, visit)) throw new Obstacle('unauthenticated', this.#advice(), reply);
    if (reply.status === 403 && !this.#hasWritten && !isDeclared(visit, reply))
      throw new Obstacle('unauthenticated', this.#advice(), reply);
    if (reply.status! < 400) {
      this.#settled.add(visit.step.request!);
      this.#hasWritten ||= !isReadOnly(requestLine(visit.step).method);
    }
    return reply;
  }

  close(): void {
    for (const connection of this.#inFlight) connection.close();
  }

  async #sendUntilAccepted(browser: Browser, visit: Visit): Promise<Reply> {
    const { address } = browser.transport;
    const node = this.#node(address);
    let used = node.credential;
    let carrier: Carrier = null;
    const send = (): Promise<Reply> => {
      used = node.credential;
      carrier = this.#carriers[0]!;
      return this.#sendWith(browser, visit, used, carrier);
    };
    let reply = await send();
    if (this.#isRefused(reply, visit) && used !== this.#newest) {
      const candidate = used === node.credential ? this.#newest : node.credential;
      used = node.credential;
      reply = await this.#sendWith(browser, visit, candidate, carrier);
      if (reply.status! < 500 && !this.#isRefused(reply, visit) && used === node.credential)
        node.credential = candidate;
    }
    if (!this.#isRefused(reply, visit)) return reply;
    const kind = `${reply.status} ${visit.step.request}`;
    const pause = node.pauses.get(kind);
    if (pause === undefined || nowMs() >= pause.untilMs) {
      if (used === node.credential) await this.#renew(node, address, reply);
      reply = await send();
      if (!this.#isRefused(reply, visit)) {
        node.pauses.delete(kind);
        return reply;
      }
      const isGrowing = pause !== undefined && reply.status === 403;
      const lengthMs = isGrowing ? Math.min(2 * pause.lengthMs, FORBIDDEN_PAUSE_MS_MAX) : LOGIN_PAUSE_MS;
      node.pauses.set(kind, { lengthMs, untilMs: nowMs() + lengthMs });
    }
    // One client searches at a time, and the others use its result.
    const search = this.#search.then(async () => {
      if (carrier !== this.#carriers[0]) return undefined;
      return (await this.#tryOtherCarriers(browser, visit, node)) ?? reply;
    });
    this.#search = search.catch(() => {});
    return (await search) ?? send();
  }

  /** All clients of the node wait for the same login. Throws if that login fails. */
  async #renew(node: NodeState, address: Address, refusal: Reply): Promise<void> {
    if (nowMs() >= (node.failure?.atMs ?? -Infinity) + LOGIN_PAUSE_MS)
      node.pending ??= this.logIn(address).then((attempt) => {
        node.failure = attempt.completion.type === 'ok' ? undefined : { attempt, atMs: nowMs() };
        node.pending = undefined;
      });
    await node.pending;
    if (node.failure === undefined) return;
    const { attempt } = node.failure;
    const { message, error } = attempt.completion;
    const problem = `the system no longer accepts the credential, and "login" failed (${message ?? error})`;
    if (error === 'rate-limited') throw new Obstacle(error, problem, refusal);
    // A system that cannot serve a login is unavailable, which the checkers must see.
    throw isRejected(attempt) ? new Obstacle('unauthenticated', problem, refusal) : new Error(problem);
  }

  /** Undefined if the node refuses all of them. */
  async #tryOtherCarriers(browser: Browser, visit: Visit, node: NodeState): Promise<Reply | undefined> {
    if (this.#settled.has(visit.step.request!)) return undefined;
    const isRead = isReadOnly(requestLine(visit.step).method);
    let best: { readonly carrier: Carrier; readonly reply: Reply } | undefined;
    for (const carrier of this.#carriers.slice(1)) {
      const reply = await this.#sendWith(browser, visit, node.credential, carrier);
      if (this.#isRefused(reply, visit)) continue;
      if (best === undefined || reply.isSuccess) best = { carrier, reply };
      // A write that was not refused may have taken effect.
      if (reply.isSuccess || !isRead) break;
    }
    if (best === undefined) {
      this.#settled.add(visit.step.request!);
      return undefined;
    }
    const { carrier, reply } = best;
    // A server that ignores the header responds as to a visitor, which must not displace a working carrier.
    const isBetter = this.#hasWritten ? reply.isSuccess : reply.status! < 500;
    if (!isBetter) return isRead ? undefined : reply;
    // If a visitor may read too, the reply may be a visitor's, which lacks the user's data.
    if (isRead && this.#hasWritten && !this.#isRefused(await browser.send(visit), visit)) return undefined;
    this.#carriers = [carrier, ...this.#carriers.filter((each) => each !== carrier)];
    this.#settled.clear();
    node.pauses.clear();
    return reply;
  }

  #sendWith(browser: Browser, visit: Visit, credential: Credential, carrier: Carrier): Promise<Reply> {
    // The session has the values of the newest login, which may be that of another node.
    const variables = (name: string): unknown => {
      const value = visit.variables(name);
      return value === this.#newest.saved.get(name) ? (credential.saved.get(name) ?? value) : value;
    };
    const token = tokenHeader(carrier, credential.tokens);
    return browser.send({ ...visit, variables, jar: credential.jar, token });
  }

  #node({ host }: Address): NodeState {
    const node = this.#nodes.get(host) ?? { credential: this.#newest, pauses: new Map() };
    this.#nodes.set(host, node);
    return node;
  }

  #isLoggedOut(reply: Reply, { variables }: Visit): boolean {
    const { loggedOut } = this.#description;
    return (
      reply.status === 401 || this.#newest.redirectsToLogin(reply) || matches(loggedOut, reply, variables)
    );
  }

  #isRefused(reply: Reply, visit: Visit): boolean {
    return reply.status === 403 || this.#isLoggedOut(reply, visit);
  }

  /** Whether `headers` says how a request carries the credential. */
  #isDescribed({ saved }: Credential): boolean {
    return placeholdersIn(this.#description.headers).some(({ name }) => saved.has(name));
  }

  #advice(): string {
    const problem = 'the system refuses the request even after "login"';
    if (this.#hasWritten || this.#isDescribed(this.#newest))
      return `${problem}; check "headers" and the user's permissions`;
    const [path = 'PATH'] = this.#newest.tokens.keys();
    return (
      `${problem}, with each usual form of its tokens and cookies; check the user's permissions, or add ` +
      `"save: { token: '${path}' }" to the login, and "headers: { HEADER-NAME: '{token}' }" beside it`
    );
  }
}
