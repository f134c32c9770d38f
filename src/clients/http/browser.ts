/** Sends the request of a step as a browser would: with cookies and hidden fields, and through redirects. */
import type { HttpDescription } from '../../target/client-description.ts';
import { matches, REJECTIONS } from '../condition.ts';
import type { DriverHost, Response, Step } from '../protocol.ts';
import { Unexpected } from '../result.ts';
import type { Variables } from '../template.ts';
import { type CookieJar, cookiesSetBy, cookieValues } from './cookies.ts';
import { destination, differsByFinalSlash, redirection } from './links.ts';
import {
  filledBody,
  filledHeaders,
  filledPath,
  hasJsonApiBody,
  isReadOnly,
  JSON_API,
  type Message,
  requestLine,
  type Texts,
} from './message.ts';
import { hiddenFields, type Page, parsePage } from './page.ts';
import type { Transport } from './transport.ts';

const REDIRECTS_MAX = 5;
/** Rails sends HTML to a client that also lists the range of all types. */
const ACCEPT_JSON = 'application/json, application/*;q=0.9, text/*;q=0.8';

/** One request, which may be sent with several credentials. */
export interface Visit {
  readonly step: Step;
  readonly variables: Variables;
  /** The path of the step's link, if it has one. */
  readonly path?: string | undefined;
  readonly jar?: CookieJar | undefined;
  readonly token?: Texts;
  readonly isLogin?: boolean;
  /** Replaces `Transport.send`, to open a stream. */
  readonly send?: (message: Message) => Promise<Response>;
}

export interface Reply extends Response {
  /** The path that gave the response. */
  readonly path: string;
  readonly page?: Page | undefined;
}

/** Whether the step says what the response means. */
export function isDeclared({ step, variables }: Visit, response: Response): boolean {
  const names = ['ok', 'expect', 'until', ...Object.keys(REJECTIONS)] as 'ok'[];
  return names.some((name) => matches(step[name], response, variables));
}

export class Browser {
  readonly transport: Transport;
  readonly #description: HttpDescription;
  readonly #host: DriverHost | undefined;
  #path = '/';
  #page: Page | undefined;
  #link: { readonly text: string; readonly path: string } | undefined;

  constructor(transport: Transport, description: HttpDescription, host: DriverHost | undefined) {
    this.transport = transport;
    this.#description = description;
    this.#host = host;
  }

  /** A link is relative to the previous request. A link that is polled keeps its first meaning. */
  linkedPath({ link }: Step): string | undefined {
    if (link === undefined) this.#link = undefined;
    else if (link !== this.#link?.text) {
      const to = destination(link, this.#path);
      if (to === undefined) throw new Unexpected(`the link ${JSON.stringify(link)} is not an HTTP URL`);
      this.#link = { text: link, path: to.path };
    }
    return this.#link?.path;
  }

  async send(visit: Visit): Promise<Reply> {
    const { step, variables, path = filledPath(step, variables), jar, token } = visit;
    const hidden = jar && step.form && this.#page && hiddenFields(this.#page, path, Object.keys(step.form));
    const { body, type } = filledBody(step, variables, hidden);
    const headers: Record<string, string> = {
      ...token,
      ...filledHeaders(step, this.#description.headers, variables),
    };
    if (type !== undefined) headers['content-type'] ??= type;
    if (this.#wantsJson(visit))
      headers.accept ??= step.isJsonApi || hasJsonApiBody(headers) ? JSON_API : ACCEPT_JSON;
    const { method } = requestLine(step);
    // Checks against CSRF compare the origin. A client with neither cookies nor forms is no browser.
    if (!isReadOnly(method) && (jar ?? step.form) !== undefined)
      headers.origin ??= this.transport.origin({ headers });
    const reply = await this.#follow({ method, path, headers, body }, visit, 0);
    this.#path = reply.path;
    return reply;
  }

  /** Without `login` or `resources`, a description is written for what the server sends by default. */
  #wantsJson({ step, isLogin }: Visit): boolean {
    if ((step.form ?? step.pattern ?? step.stream) !== undefined || savesFromPage(step)) return false;
    if ('resources' in this.#description && !isLogin) return true;
    return this.#description.login !== undefined && (step.json ?? step.result) !== undefined;
  }

  async #follow(message: Message, visit: Visit, redirects: number): Promise<Reply> {
    const reply = await this.#exchange(message, visit);
    const to = redirection(reply, message.path, this.transport.origin(message));
    if (to === undefined || redirects === REDIRECTS_MAX || isDeclared(visit, reply)) return reply;
    const next = (): Promise<Reply> => this.#follow({ ...message, path: to.path }, visit, redirects + 1);
    const isSameResource = differsByFinalSlash(message.path, to.path);
    // After any other status, the write may have been applied already.
    if (!isReadOnly(message.method))
      return isSameResource && [307, 308].includes(reply.status!) ? next() : reply;
    if (isSameResource || visit.isLogin) return next();
    if (!to.isSameOrigin || [302, 307].includes(reply.status!)) return reply;
    // The other path may be a login page or an error page, whose text or 404 says nothing about the data.
    const moved = await next();
    return moved.isSuccess && /json/i.test(String(moved.headers?.['content-type'])) ? moved : reply;
  }

  async #exchange(message: Message, { step, jar, token, isLogin, send }: Visit): Promise<Reply> {
    const { path } = message;
    const whole = jar ? this.#withCookies(message, jar) : message;
    const response = await (send?.(whole) ?? this.transport.send(whole));
    const cookies = await cookiesSetBy(response);
    const isHtml = /html/i.test(String(response.headers?.['content-type']));
    const readsPage = savesFromPage(step) || (jar !== undefined && isHtml && (response.isSuccess || isLogin));
    const page = readsPage ? await parsePage(response.text, path) : undefined;
    this.#page = page ?? this.#page;
    jar?.store(cookies, path, response);
    jar?.storeTokens(response, page);
    const cookie = { ...jar?.values, ...cookieValues(cookies) };
    const hidden = page?.forms.map((form) => form.hidden) ?? [];
    const secrets = [...hidden, cookie, jar?.csrfHeaders ?? {}].flatMap(Object.values);
    const bareTokens = Object.values(token ?? {}).map((value) => value.split(' ').at(-1)!);
    // A hidden field may hold the path to return to, which must stay readable in requests.
    this.#host?.hide([...secrets.filter((each) => !/^\/[a-z\d/_-]*$/.test(each)), ...bareTokens]);
    return { ...response, path, page, named: { cookie, input: page?.inputs ?? {}, meta: page?.meta ?? {} } };
  }

  #withCookies(message: Message, jar: CookieJar): Message {
    const cookie = jar.header(message.path);
    const added: Record<string, string> = isReadOnly(message.method) ? {} : { ...jar.csrfHeaders };
    // Over TLS, Django also requires that the request comes from one of its own pages.
    if (Object.keys(added).length > 0) added.referer = `${this.transport.origin(message)}/`;
    if (cookie !== '') added.cookie = cookie;
    return { ...message, headers: { ...added, ...message.headers } };
  }
}

function savesFromPage({ save = {} }: Step): boolean {
  return Object.values<string | { readonly from?: string }>(save).some((each) =>
    /^(input|meta):/.test(typeof each === 'string' ? each : (each.from ?? '')),
  );
}
