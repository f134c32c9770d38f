/** Runs the first `login` and the `setUp` steps. A retry continues with the step that has not succeeded. */
import type { Misfit } from '../target/described-client.ts';
import type { ServerNode } from '../target/server-target.ts';
import { ACCOUNTS, BALANCE } from './contracts.ts';
import { type Attempt, type Call, Link, notConnected, unsent } from './link.ts';
import { failureText, isRejected, misfitOf, REJECTED_MS_MAX } from './misfit.ts';
import type { Step } from './protocol.ts';
import { LIMIT_WAIT_MS } from './rate-limit.ts';
import type { Section } from './sections.ts';
import type { Session } from './session.ts';
import { placeholdersIn } from './template.ts';
import { nowMs } from './timers.ts';

const STEP_TIMEOUT_MS = 30_000;
/** A step that gets one of these statuses is wrong in itself, and has not just failed for lack of a login. */
const INVALID_STATUSES: readonly unknown[] = [400, 404, 405, 409, 415, 422];

interface Failure {
  readonly section: Section;
  readonly field: 'login' | 'setUp';
  readonly attempt: Attempt;
}

export class SetUp {
  /** The node that has accepted the steps after another has rejected them. */
  activeNode: ServerNode | undefined;
  readonly #session: Session;
  readonly #pending: Map<Section, Call[]>;
  readonly #loggedIn = new Set<Section>();
  #rejectedSinceMs: number | undefined;
  /** A node that responds with an error may be a standby, so the next attempt goes to the next node. */
  #refusalCount = 0;

  constructor(session: Session) {
    this.#session = session;
    const { sections } = session.mapping;
    this.#pending = new Map(
      sections.map((each) => [each, each.setUp.flatMap((step) => this.#callsOf(step))]),
    );
  }

  /** `nodes` are those that clients connect to. The steps go to the first that accepts writes. */
  async run(nodes: readonly ServerNode[]): Promise<Misfit | undefined> {
    const link = new Link(this.#session, nodes[this.#refusalCount % nodes.length]!);
    link.limitWaitMs = LIMIT_WAIT_MS.real;
    try {
      let first: Failure | undefined;
      for (const [section, calls] of this.#pending) {
        const failure = await this.#runSection(link, section, calls);
        first ??= failure;
        if (failure === undefined) this.#pending.delete(section);
        // A later section may create the user, as with an INSERT.
        else if (failure.field !== 'login') return this.#onFailure(section, failure.attempt);
      }
      if (first !== undefined) return this.#onFailure(first.section, first.attempt, first.field);
      const { resources } = this.#session;
      for (const parent of resources?.missingParents() ?? []) {
        const attempt = await resources!.createParent(link, parent, { timeoutMs: STEP_TIMEOUT_MS });
        if (attempt.completion.type !== 'ok')
          return this.#onFailure(resources!.section, attempt, `resources.${parent.name}.create`);
      }
      if (this.#refusalCount > 0) this.activeNode = link.node;
      return undefined;
    } finally {
      link.close();
    }
  }

  #onFailure({ protocol }: Section, attempt: Attempt, field = 'setUp'): Misfit {
    const misfit = misfitOf(this.#session, attempt.exchanges.length > 0 ? `${protocol}.${field}` : protocol, [
      attempt,
    ]);
    if (attempt.exchanges.at(-1)?.response !== undefined) this.#refusalCount++;
    // A standby's response says nothing about the step.
    if (attempt.completion.error === 'not-leader') throw new Error(failureText(misfit));
    this.#rejectedSinceMs = isRejected(attempt) ? (this.#rejectedSinceMs ?? nowMs()) : undefined;
    if (nowMs() - (this.#rejectedSinceMs ?? Infinity) >= REJECTED_MS_MAX) return misfit;
    throw new Error(failureText(misfit));
  }

  /** Any step may be the one that registers the user, so a failed login is tried again after each. */
  async #runSection(link: Link, section: Section, calls: Call[]): Promise<Failure | undefined> {
    try {
      await this.#session.setUpDriver(section, link.node);
    } catch (error) {
      return { section, field: 'setUp', attempt: unsent(notConnected(error)) };
    }
    let failedLogin = await this.#logIn(link, section);
    // Without any call, this only waits until the server accepts the connection.
    do {
      const attempt = await link.call(section, calls.slice(0, 1), { timeoutMs: STEP_TIMEOUT_MS });
      if (attempt.completion.type !== 'ok') {
        const isInvalid = INVALID_STATUSES.includes(attempt.unexpected?.status);
        return failedLogin === undefined || isInvalid ? { section, field: 'setUp', attempt } : failedLogin;
      }
      for (const [name, value] of attempt.saved) this.#session.save(name, value);
      const done = calls.shift();
      if (done !== undefined || failedLogin === undefined) this.#rejectedSinceMs = undefined;
      if (done?.steps[0] !== calls[0]?.steps[0]) failedLogin = await this.#logIn(link, section);
    } while (calls.length > 0);
    return failedLogin;
  }

  async #logIn(link: Link, section: Section): Promise<Failure | undefined> {
    if (section.login.length === 0 || this.#loggedIn.has(section)) return undefined;
    const attempt = await this.#session.logIn(section, link.node);
    if (attempt.completion.type !== 'ok') return { section, field: 'login', attempt };
    this.#loggedIn.add(section);
    return undefined;
  }

  /** A step that names a key or an account runs once for each. */
  #callsOf(step: Step): Call[] {
    const names = placeholdersIn(step).map(({ name }) => name);
    const keys = this.#session.keys.map((key) => ({ key }));
    const accounts = ACCOUNTS.map((account) => ({ account }));
    const each = names.includes('key') ? keys : names.includes('account') ? accounts : [{}];
    return each.map((values) => ({ steps: [step], values: { ...values, balance: BALANCE } }));
  }
}
