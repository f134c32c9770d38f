/**
 * Decides which values of a recording may reach a draft. No list of names finds every credential, so each
 * value is replaced, unless its kind is harmless and a server may accept no substitute for it.
 */
import { LENGTH_MIN } from '../../../clients/secrets.ts';
import { isChoiceName, isCredentialName, isPasswordName } from '../names.ts';
import { addressFormat, FORMAT_EXAMPLES, PLAIN_TEXT } from '../scalar-example.ts';
import { percentDecoded } from '../schema.ts';
import { BODY_DEPTH_MAX, type Exchange, leaves } from './exchanges.ts';

export const UUID: RegExp = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;

const CHOICE = /^([A-Z]?[a-z]{1,14}([_-][a-z]{1,12})?|[A-Z_]{1,14})$/;
const DATE = /^\d{4}-\d\d-\d\d([T ][\d:.Z +-]{5,21})?$/;
/** A larger number could be a PIN. */
const SMALL_NUMBER = /^-?\d\d?([.:]\d\d?)?$/;
const NAME_LENGTH_MAX = 48;

export function isCredentialHeader(name: string): boolean {
  return isCredentialName(name) || (/^x-.*(auth|key$)/.test(name) && !/idempoten/.test(name));
}

export class Redactor {
  readonly #secrets = new Set<string>();

  constructor(exchanges: readonly Exchange[]) {
    for (const { url, request, response } of exchanges) {
      this.#add(url.password);
      for (const [name, value] of url.searchParams)
        if (isCredentialName(name) || name === 'key') this.#add(value);
      for (const { headers, cookies, body } of [request, response]) {
        for (const value of cookies) this.#add(value);
        for (const [path, text] of leaves(body)) {
          // A server describes a token with ordinary words, such as its scopes, which also occur in paths.
          const isDetail = body === response.body && CHOICE.test(text);
          const name = isDetail
            ? path
                .replace(/\.\d+$/, '')
                .split('.')
                .at(-1)!
            : path;
          if (isCredentialName(name)) this.#add(text);
        }
        for (const [, value] of headers.filter(([name]) => isCredentialHeader(name))) {
          const token = value.split(' ').at(-1)!;
          this.#add(token);
          if (/^basic /i.test(value))
            this.#add(
              Buffer.from(token, 'base64')
                .toString()
                .replace(/^[^:]*:/, ''),
            );
        }
      }
    }
  }

  /** Whether the text looks like the name of a field, of a header, or of a collection in a path. */
  isName(text: string): boolean {
    const isWords =
      /^[\p{L}_@$.][\p{L}\d_.:[\]-]*$/u.test(text) &&
      !/\d\D+\d|\d{4}|(?:[a-z][A-Z].*){5}/.test(text.slice(0, NAME_LENGTH_MAX));
    return text.length <= NAME_LENGTH_MAX && isWords && (isWord(text) || !this.#hasSecret(text, false));
  }

  isSecret(text: string): boolean {
    return this.#secrets.has(text);
  }

  /** A value of the same structure and formats. A list keeps only its first item. */
  redacted(value: unknown, name = '', depth = 0): unknown {
    if (typeof value === 'string') return this.#redactedText(value, name);
    if (typeof value === 'number')
      return SMALL_NUMBER.test(String(value)) && !isCredentialName(name) ? value : 1;
    if (typeof value !== 'object' || value === null) return value;
    if (depth === BODY_DEPTH_MAX - 1) return null;
    if (Array.isArray(value)) return value.slice(0, 1).map((each) => this.redacted(each, name, depth + 1));
    const fields = Object.entries(value).filter(([key]) => this.isName(key));
    return Object.fromEntries(fields.map(([key, each]) => [key, this.redacted(each, key, depth + 1)]));
  }

  #redactedText(text: string, name: string): string {
    const isChoice = isChoiceName(name.replace(/(?<=e)s$/, '')) && CHOICE.test(text);
    const isNeeded = isChoice || DATE.test(text) || SMALL_NUMBER.test(text) || /^(true|false|on)$/.test(text);
    if (isNeeded && !isCredentialName(name) && !this.#hasSecret(text, true)) return text;
    if (/^\d+(\.\d+)?$/.test(text) && !isPasswordName(name)) return '1';
    if (/^#[\da-f]{6}$/i.test(text)) return FORMAT_EXAMPLES.get('color')!;
    const format = isPasswordName(name)
      ? 'password'
      : UUID.test(text)
        ? 'uuid'
        : addressFormat(text.slice(0, 200));
    return FORMAT_EXAMPLES.get(format ?? '') ?? PLAIN_TEXT;
  }

  /** The text is short, so it has fewer parts than a long recording has secrets. */
  #hasSecret(text: string, countsWords: boolean): boolean {
    for (let start = 0; start < text.length; start++)
      for (let end = start + LENGTH_MIN; end <= text.length; end++) {
        const part = text.slice(start, end);
        if (this.isSecret(part) && (countsWords || !isWord(part))) return true;
      }
    return this.isSecret(text);
  }

  #add(secret: string): void {
    if (secret.length >= LENGTH_MIN) this.#secrets.add(secret).add(percentDecoded(secret));
  }
}

/** A password such as `password` or `admin` must not remove the fields and paths that have that name. */
function isWord(text: string): boolean {
  return /^[a-z]{1,8}$/.test(text);
}
