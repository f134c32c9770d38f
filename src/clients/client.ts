/** The client of one process, from a description. */
import type { AsyncClient } from '../core/client.ts';
import type { Completion, Invocation, OpExchange } from '../core/history/op.ts';
import {
  CHECK_CLIENT,
  FIND_DATA,
  FIND_DOCUMENT,
  type Learning,
  type LearningOptions,
  type Misfit,
} from '../target/described-client.ts';
import type { ServerNode } from '../target/server-target.ts';
import { Link } from './link.ts';
import type { Session } from './session.ts';

export class SessionClient implements AsyncClient {
  readonly #session: Session;
  readonly #link: Link;

  constructor(session: Session, node: ServerNode) {
    this.#session = session;
    this.#link = new Link(session, node);
  }

  async invoke(op: Invocation, signal?: AbortSignal): Promise<Completion> {
    const session = this.#session;
    if (op.f === CHECK_CLIENT)
      session.beforeCall = (op.value as Pick<Session, 'beforeCall'> | undefined)?.beforeCall;
    if (op.f === CHECK_CLIENT && session.resources !== undefined) {
      const { learnResources } = await import('./resources/learn/learn.ts');
      return this.#withAllLinks((links) =>
        learnResources(session, links, signal, (op.value ?? {}) as LearningOptions),
      );
    }
    if (op.f === CHECK_CLIENT) {
      const { checkMapping } = await import('./check/scripts.ts');
      return this.#withAllLinks((links) => checkMapping(session, links, signal));
    }
    if (op.f === FIND_DOCUMENT) {
      const { findApiDocument } = await import('./check/api-document.ts');
      return { type: 'ok', value: await findApiDocument(session, this.#link, signal) };
    }
    if (op.f === FIND_DATA) {
      // Marks tell the records of a run from all others, so the system need not be empty.
      if (session.resources !== undefined) return { type: 'ok', value: null };
      const { findOldData } = await import('./check/old-data.ts');
      return this.#withAllLinks((links) => findOldData(session, links, signal));
    }
    const { completion, exchanges } = await (session.resources ?? session.pipeline).perform(this.#link, op, {
      signal,
    });
    if (completion.message === undefined) return completion;
    // Errors are grouped by their message, so it leaves out the request, which has the operation's values.
    const last = exchanges.at(-1);
    const response = last && session.filteredExchange(last).response;
    const detail = response?.isSuccess === false ? `: ${response.text}` : '';
    return { ...completion, message: session.shown(completion.message + detail) };
  }

  shownExchanges(value: unknown): readonly OpExchange[] {
    const { transcript, section, node: own } = this.#link;
    const exchanges = transcript.take(
      value,
      (text) => this.#session.shown(text),
      (exchange) => this.#session.filteredExchange(exchange),
    );
    if (section?.given.role === undefined || exchanges.length === 0) return exchanges;
    const node = this.#session.recipient(section, own).id;
    return node === own.id ? exchanges : exchanges.map((each) => ({ ...each, node }));
  }

  close(): void {
    this.#link.close();
  }

  /** A check needs the other nodes if this client's node is a standby. A link connects at its first use. */
  async #withAllLinks(
    check: (links: readonly Link[]) => Promise<Misfit | Learning | null>,
  ): Promise<Completion> {
    const nodes = this.#session.nodes.filter(({ id }) => id !== this.#link.node.id);
    const others = nodes.map((node) => new Link(this.#session, node));
    try {
      return { type: 'ok', value: await check([this.#link, ...others]) };
    } finally {
      for (const link of others) link.close();
    }
  }
}
