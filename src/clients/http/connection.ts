/** Presents a browser as the connection on which operations run their steps. */
import type { Connection, Request, Response, Step } from '../protocol.ts';
import type { Variables } from '../template.ts';
import type { Browser, Visit } from './browser.ts';
import { filledBody, filledPath, isReadOnly, requestLine, shownHeaders } from './message.ts';

/** Adds credentials to a request, and handles their refusal. */
export interface Sender {
  send(browser: Browser, visit: Visit): Promise<Response>;
}

export class HttpConnection implements Connection {
  readonly #browser: Browser;
  readonly #sender: Sender;

  constructor(browser: Browser, sender: Sender) {
    this.#browser = browser;
    this.#sender = sender;
  }

  get isOpen(): boolean {
    return this.#browser.transport.isOpen;
  }

  request(step: Step, variables: Variables): Request {
    const { method } = requestLine(step);
    const path = this.#browser.linkedPath(step);
    const { body } = filledBody(step, variables);
    const head = `${method} ${path ?? filledPath(step, variables)}${shownHeaders(step, variables)}`;
    return {
      text: body === undefined ? head : `${head} ${body}`,
      isReadOnly: isReadOnly(method),
      send: () => this.#sender.send(this.#browser, { step, variables, path }),
    };
  }

  close(): void {
    this.#browser.transport.close();
  }
}
