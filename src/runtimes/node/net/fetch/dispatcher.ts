/** Sends the requests of the global `fetch` through a dispatcher of the `undici` package, as Node does. */
import type { Exchange, Transport } from './pool.ts';
import { DEFAULT_HEADERS } from './request.ts';

export interface Dispatcher {
  dispatch(options: object, handler: object): unknown;
}

export function dispatchThrough(dispatcher: Dispatcher, exchange: Exchange): Transport {
  const { url, method, headers, body } = exchange.request;
  let abort: (() => void) | undefined;
  let resume: (() => void) | undefined;
  let [isReading, isOver] = [true, false];
  const finish = (notify: () => void): void => {
    if (isOver) return;
    isOver = true;
    notify();
  };
  const options = {
    origin: url.origin,
    path: url.pathname + url.search,
    method,
    headers: Object.fromEntries([
      ...DEFAULT_HEADERS.filter(([name]) => !headers.has(name)),
      ...headers.values(),
    ]),
    body: body === null ? null : 'bytes' in body ? body.bytes : body.open(),
  };
  const handler = {
    onConnect(given: () => void): void {
      abort = given;
      if (isOver) abort();
    },
    onHeaders(status: number, raw: readonly Buffer[], given: () => void, statusText = ''): boolean {
      if (status < 200 || isOver) return true;
      resume = given;
      const texts = raw.map((each) => each.toString('latin1'));
      const pairs = texts.flatMap((name, i): [string, string][] =>
        i % 2 === 0 ? [[name.toLowerCase(), texts[i + 1]!]] : [],
      );
      exchange.onHead({ status, statusText, headers: pairs });
      return true;
    },
    onData(chunk: Buffer): boolean {
      if (!isOver) exchange.onBody(chunk);
      return isReading;
    },
    onComplete: () => finish(() => exchange.onComplete()),
    onError: (cause: unknown) => finish(() => exchange.onError(cause)),
  };
  // A dispatcher may respond at once, and the exchange has no transport yet.
  queueMicrotask(() => {
    try {
      dispatcher.dispatch(options, handler);
    } catch (error) {
      handler.onError(error);
    }
  });
  return {
    setReading(_, wanted): void {
      const resumes = wanted && !isReading;
      isReading = wanted;
      if (resumes && !isOver) resume?.();
    },
    cancel: () => finish(() => abort?.()),
  };
}
