/** Presents a browser as the connection on which operations run their steps. */
import { jsonText } from '../exact-number.ts';
import type { Connection, Request, Response, Step } from '../protocol.ts';
import type { Stream, StreamListener } from '../stream.ts';
import type { Variables } from '../template.ts';
import type { Browser, Visit } from './browser.ts';
import { filledBody, filledPath, isReadOnly, type Message, requestLine, shownHeaders } from './message.ts';
import { type OpenSocket, streamBody, streamWebSocket } from './streams.ts';

/** Adds credentials to a request, and handles their refusal. */
export interface Sender {
  send(browser: Browser, visit: Visit): Promise<Response>;
}

export class HttpConnection implements Connection {
  readonly #browser: Browser;
  readonly #sender: Sender;
  #socket: OpenSocket | undefined;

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

  openStream(step: Step, variables: Variables, listener: StreamListener): Stream {
    const { transport } = this.#browser;
    const { text } = this.request(step, variables);
    const isSocket = step.stream === 'websocket';
    const send = ({ body, ...head }: Message): Promise<Response> => {
      if (!isSocket) return streamBody(transport, { ...head, body }, step.stream === 'sse', listener);
      return streamWebSocket(transport, head, listener, (socket) => {
        this.#socket = socket;
        if (!this.isOpen) socket.terminate();
        else if (body !== undefined) socket.send(body);
      });
    };
    this.#sender.send(this.#browser, { step, variables, send }).then((response) => {
      if (response.isSuccess) return;
      listener.onMessage(response);
      listener.onEnd();
    }, listener.onEnd);
    return isSocket ? { text, send: (data) => this.#socket?.send(jsonText(data)) } : { text };
  }

  close(): void {
    this.#socket?.terminate();
    this.#browser.transport.close();
  }
}
