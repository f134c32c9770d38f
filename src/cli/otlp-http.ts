/** Sends spans to an OTLP/HTTP receiver, such as Jaeger. */
import { setTimeout as sleep } from 'node:timers/promises';
import { BadInputError, FaultlineError, messageOf } from '../core/errors.ts';

const TRACES_PATH = '/v1/traces';
const TIMEOUT_MS = 30_000;
/** The statuses with which a receiver asks for a retry. */
const RETRYABLE = [429, 502, 503, 504];
const RETRIES_MAX = 4;
const QUOTED_CHARS_MAX = 200;

/** A URL without a path gets the standard one. Throws `BadInputError`. */
export function tracesUrl(endpoint: string): URL {
  const url = URL.canParse(endpoint) ? new URL(endpoint) : undefined;
  if (url === undefined || !['http:', 'https:'].includes(url.protocol))
    throw new BadInputError('bad-option', '--endpoint must be an HTTP URL, such as http://localhost:4318');
  if (url.username !== '' || url.password !== '')
    throw new BadInputError('bad-option', '--endpoint cannot contain a user name or password');
  if (url.pathname === '/') url.pathname = TRACES_PATH;
  return url;
}

/** Sends one request per body, in order, and returns their number. Throws unless every span is accepted. */
export async function sendTraces(bodies: Iterable<string>, url: URL): Promise<number> {
  let sent = 0;
  for (const body of bodies) {
    const failure = await post(body, url).catch((error: Error) => causeOf(error));
    if (failure !== undefined) {
      const where = `${url.origin}${url.pathname}${sent === 0 ? '' : ` after request ${sent}`}`;
      throw new FaultlineError('cannot-send', `cannot send spans to ${where}: ${failure}`);
    }
    sent++;
  }
  return sent;
}

/** Returns the reason if the receiver did not accept all of it. */
async function post(body: string, url: URL): Promise<string | undefined> {
  const headers = { 'content-type': 'application/json' };
  for (let retries = 0; ; retries++) {
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const response = await fetch(url, { method: 'POST', headers, body, signal, redirect: 'manual' });
    const text = await response.text();
    if (response.ok) return rejectionOf(text);
    if (retries === RETRIES_MAX || !RETRYABLE.includes(response.status))
      return `status ${response.status}, ${quote(text)}`;
    const afterS = Number(response.headers.get('retry-after') ?? Number.NaN);
    await sleep(Math.min(1000 * (afterS >= 0 ? afterS : 2 ** retries), TIMEOUT_MS));
  }
}

function rejectionOf(text: string): string | undefined {
  try {
    const { rejectedSpans = 0, errorMessage = '' } = JSON.parse(text || '{}').partialSuccess ?? {};
    const count = Number(rejectedSpans);
    return count > 0 ? `it rejected ${count} of them, ${quote(String(errorMessage))}` : undefined;
  } catch {
    // Jaeger's web interface responds to any path with its page.
    return "the response is not OTLP; is this the receiver's port, which is usually 4318?";
  }
}

/** `fetch` hides the reason in `cause`, which has only a code if several addresses were tried. */
function causeOf(error: Error): string {
  const cause = (error.cause ?? error) as NodeJS.ErrnoException;
  return cause.message || (cause.code ?? messageOf(error));
}

function quote(text: string): string {
  return JSON.stringify(text.trim().slice(0, QUOTED_CHARS_MAX));
}
