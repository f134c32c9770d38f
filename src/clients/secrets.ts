/** Keeps the credentials of a description out of messages, and so out of run directories and reports. */
import { MASK, SECRET_NAME } from '../core/credentials.ts';
import { isObject, placeholdersIn } from './template.ts';

/** A shorter text would also match numbers and parts of words. */
export const LENGTH_MIN = 4;
/** Shorter cookies are preferences, such as `true` or `en-US`. */
const RECENT_LENGTH_MIN = 8;
const RECENT_MAX = 256;

/** The ways in which a text may spell a secret. */
export function formsOf(secret: string): string[] {
  return [
    secret,
    encodeURIComponent(secret),
    new URLSearchParams({ '': secret }).toString().slice(1),
    JSON.stringify(secret).slice(1, -1),
    Buffer.from(secret).toString('base64'),
  ];
}

export class Secrets {
  #known: readonly string[] = [];
  /** The forms of each cookie and token. The one that was used last comes last. */
  readonly #recent = new Map<string, readonly string[]>();

  /** Collects the environment variables that the description uses, and its fields with a telling name. */
  constructor(description: unknown) {
    for (const { name } of placeholdersIn(description))
      if (name.startsWith('env.')) this.add(process.env[name.slice('env.'.length)]);
    this.#collect(description, false);
  }

  add(secret: unknown): void {
    if (typeof secret !== 'string' || secret.length < LENGTH_MIN) return;
    this.#known = [...new Set([...this.#known, ...formsOf(secret)])];
  }

  /** A server may set a new cookie in every response, so only those in recent use are retained. */
  addRecent(secrets: readonly string[]): void {
    for (const secret of secrets.filter(({ length }) => length >= RECENT_LENGTH_MIN)) {
      const forms = this.#recent.get(secret) ?? [...new Set(formsOf(secret))];
      this.#recent.delete(secret);
      this.#recent.set(secret, forms);
      if (this.#recent.size > RECENT_MAX) this.#recent.delete(this.#recent.keys().next().value!);
    }
  }

  /** The longest secret is replaced first, so that no part of it is left over. */
  mask(text: string): string {
    return [this.#known, ...this.#recent.values()]
      .flat()
      .filter((secret) => text.includes(secret))
      .sort((a, b) => b.length - a.length)
      .reduce((masked, secret) => masked.replaceAll(secret, MASK), text)
      .replace(/\b(Basic|Bearer) [\w+/=.~-]{8,}/g, `$1 ${MASK}`)
      .replace(/"([^"]*)":\s*"(?:[^"\\]|\\.)*"/g, (field, name: string) =>
        SECRET_NAME.test(name) ? `"${name}":"${MASK}"` : field,
      );
  }

  #collect(data: unknown, isSecret: boolean): void {
    if (Array.isArray(data)) for (const each of data) this.#collect(each, isSecret);
    else if (isObject(data)) {
      // The values of `save` are paths.
      for (const [name, each] of Object.entries(data))
        if (name !== 'save' && typeof each !== 'boolean') this.#collect(each, SECRET_NAME.test(name));
    } else if (isSecret) this.add(String(data).replace(/^(Basic|Bearer|Token) /, ''));
    else
      for (const [, name, value] of String(data).matchAll(/[?&]([^=&]+)=([^&\s]+)/g))
        if (SECRET_NAME.test(name!)) this.add(value);
  }
}
