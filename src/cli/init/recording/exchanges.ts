/** Reads the requests and responses of a HAR file. An entry that it cannot read is left out. */
import { bodyFormat } from '../api.ts';
import { type Data, isScalar, listOf, objectOf, scalarText } from '../data.ts';

export interface Message {
  /** The names are in lower case. */
  readonly headers: readonly (readonly [name: string, value: string])[];
  readonly cookies: readonly string[];
  readonly mediaType: string;
  /** The JSON value or the fields of the form, and undefined for any other body. */
  readonly body: unknown;
}

export interface Exchange {
  readonly method: string;
  readonly url: URL;
  readonly status: number;
  readonly request: Message;
  readonly response: Message;
}

export const BODY_DEPTH_MAX = 8;

export function recordedExchanges(har: Data): Exchange[] {
  return listOf(objectOf(har.log).entries).flatMap((entry) => {
    const [request, response] = [objectOf(objectOf(entry).request), objectOf(objectOf(entry).response)];
    const url = scalarText(request.url);
    if (!/^https?:/i.test(url) || !URL.canParse(url)) return [];
    return {
      method: scalarText(request.method).toUpperCase(),
      url: new URL(url),
      status: Number(scalarText(response.status)),
      request: readMessage(request, objectOf(request.postData)),
      response: readMessage(response, objectOf(response.content)),
    };
  });
}

/** The texts, numbers and booleans in a value, each with its dotted path. */
export function leaves(value: unknown, path = '', depth = 0): [path: string, text: string][] {
  if (isScalar(value)) return [[path, String(value)]];
  if (!value || depth === BODY_DEPTH_MAX) return [];
  return Object.entries(value).flatMap(([name, each]) =>
    leaves(each, path ? `${path}.${name}` : name, depth + 1),
  );
}

function pairs(list: unknown): [name: string, value: string][] {
  return listOf(list).map((each) => [scalarText(objectOf(each).name), scalarText(objectOf(each).value)]);
}

function readMessage(message: Data, content: Data): Message {
  const headers = pairs(message.headers).map(([name, value]) => [name.toLowerCase(), value] as const);
  const inHeaders = headers.flatMap(([name, value]) => {
    if (name === 'cookie') return value.split(';');
    return name === 'set-cookie' ? value.split('\n').map((line) => line.split(';')[0]!) : [];
  });
  const type = scalarText(content.mimeType) || headers.find(([name]) => name === 'content-type')?.[1];
  const mediaType = /^[\w.+/-]*/.exec(type ?? '')![0];
  return {
    headers,
    cookies: [
      ...pairs(message.cookies).map(([, value]) => value),
      ...inHeaders.map((each) => each.slice(each.indexOf('=') + 1)),
    ],
    mediaType,
    body: parsedBody(content, mediaType),
  };
}

function parsedBody({ text, encoding, params }: Data, mediaType: string): unknown {
  if (bodyFormat(mediaType) === undefined) return undefined;
  const decoded =
    encoding === 'base64' ? Buffer.from(scalarText(text), 'base64').toString() : scalarText(text);
  try {
    // Tools such as curl label JSON as a form.
    return JSON.parse(decoded);
  } catch {
    const fields = decoded === '' ? pairs(params) : new URLSearchParams(decoded);
    return bodyFormat(mediaType) === 'form' ? Object.fromEntries(fields) : undefined;
  }
}
