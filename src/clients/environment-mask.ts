/**
 * Keeps the values of `{env.NAME}`, and the credentials of Compose services and manifests, out of what nodes
 * say. It applies to what leaves a cluster, so it changes no trace. A log must stay readable, so a value is
 * masked only if it may be a credential.
 */
import { existsSync } from 'node:fs';
import { MASK, SECRET_NAME } from '../core/credentials.ts';
import { formsOf, LENGTH_MIN } from './secrets.ts';
import { isObject, placeholdersIn } from './template.ts';

const SHORT_SECRET_NAME = /(^|_)(pw|pwd|key|pin|salt)$/i;
const SWITCH = /^(true|false|none|null)$/i;
/** Words, numbers, sizes, versions and addresses. */
const ORDINARY = /^([a-z]{1,15}([-_.][a-z]{1,15})*|[A-Z]{1,15}|v?[\d.:]+[a-zA-Z]{0,3})$/;
const UNNAMED_LENGTH_MIN = 8;
const URL_PASSWORD = /:\/\/[^/:@]*:([^/@]+)@/;
/** A name and its value in a configuration file, of any common format. */
const FIELD = /(?<![\w.-])([\w.-]+)(?=["']?(?:[ \t]*[:=][ \t]*|[ \t]+)["']?([^\s"',;&]{1,500}))/g;

function isSecret(name: string, value: string): boolean {
  if (SWITCH.test(value) || (value.startsWith('/') && existsSync(value.split(':')[0]!))) return false;
  if (SECRET_NAME.test(name) || SHORT_SECRET_NAME.test(name)) return true;
  return value.length >= UNNAMED_LENGTH_MIN && !ORDINARY.test(value);
}

/** Compose files often have a password such as `postgres`, and masking that word would ruin the logs. */
function credentialsIn(variables: readonly (readonly [string, string])[]): string[] {
  return variables
    .flatMap(([name, value]) => [
      (SECRET_NAME.test(name) || SHORT_SECRET_NAME.test(name)) && !value.startsWith('/') ? value : '',
      URL_PASSWORD.exec(value)?.[1] ?? '',
    ])
    .filter((value) => !ORDINARY.test(value));
}

/** A Secret may hold a whole file, of which a log shows a line or a field. */
function partsOfSecret([key, value]: readonly [string, string]): string[] {
  const lines = value.split(/\r?\n/).map((line) => line.trim());
  const fields = [...value.matchAll(FIELD)].map(([, name, given]) => [name!, given!] as const);
  const isPlain = ORDINARY.test(value.trim()) && !SECRET_NAME.test(key) && !SHORT_SECRET_NAME.test(key);
  if (isPlain || SWITCH.test(value.trim())) return [];
  return [
    ...[
      value,
      value.trim(),
      ...lines.filter((line) => line.length >= UNNAMED_LENGTH_MIN && !ORDINARY.test(line)),
    ],
    ...lines.map((line) => URL_PASSWORD.exec(line)?.[1] ?? ''),
    ...credentialsIn(fields),
  ];
}

/** Masks the start of the secret before an ellipsis, and its end after one. */
export function withoutCutParts(text: string, secret: string): string {
  if (!text.includes('…')) return text;
  let masked = text;
  for (let length = Math.min(secret.length - 1, text.length); length >= LENGTH_MIN; length--)
    masked = masked
      .replaceAll(`${secret.slice(0, length)}…`, `${MASK}…`)
      .replaceAll(`…${secret.slice(-length)}`, `…${MASK}`);
  return masked;
}

export class EnvironmentMask {
  /** Longest first, so that no part of a secret is left over. */
  readonly #forms: readonly string[];
  /** The forms of Secrets that cannot be mistaken for a name. */
  readonly #distinctive: readonly string[];

  /**
   * `ofServices` are the names and values of the variables of Compose services or pods, and `ofSecrets` the
   * keys and values of Kubernetes Secrets.
   */
  constructor(
    descriptions: unknown,
    environment: NodeJS.ProcessEnv = process.env,
    ofServices: readonly (readonly [string, string])[] = [],
    ofSecrets: readonly (readonly [string, string])[] = [],
  ) {
    const secrets = placeholdersIn(descriptions).flatMap(({ name }) => {
      const variable = /^env\.(.*)/.exec(name)?.[1];
      const value = variable === undefined ? undefined : environment[variable];
      if (value === undefined || !isSecret(variable!, value)) return [];
      // A log is masked line by line.
      return [value, ...value.split(/\r?\n/), URL_PASSWORD.exec(value)?.[1] ?? ''];
    });
    const stored = ofSecrets.flatMap(partsOfSecret);
    const all = [...secrets, ...credentialsIn(ofServices), ...stored];
    const forms = all.filter((each) => each.length >= LENGTH_MIN).flatMap(formsOf);
    this.#forms = [...new Set(forms)].sort((a, b) => b.length - a.length);
    this.#distinctive = stored
      .filter((each) => each.length >= UNNAMED_LENGTH_MIN && !ORDINARY.test(each))
      .flatMap(formsOf);
  }

  text(text: string, replacement: (secret: string) => string = () => MASK): string {
    return this.#forms.reduce((masked, form) => masked.replaceAll(form, replacement), text);
  }

  /**
   * Masks the sentences in plain data. A single word is a name, on which other code depends, unless it has a
   * Secret or is the `output` of a test command or part of a `crash`.
   */
  messages<T>(data: T, isOutput = false): T {
    if (this.#forms.length === 0) return data;
    if (typeof data === 'string') {
      const isName =
        !isOutput && !data.includes(' ') && !this.#distinctive.some((form) => data.includes(form));
      return (isName ? data : this.text(data)) as T;
    }
    if (Array.isArray(data)) return data.map((each) => this.messages(each, isOutput)) as T;
    if (!isObject(data) || Object.getPrototypeOf(data) !== Object.prototype) return data;
    return Object.fromEntries(
      Object.entries(data).map(([name, each]) => [
        name,
        this.messages(each, isOutput || name === 'output' || name === 'crash'),
      ]),
    ) as T;
  }

  /**
   * Masks every string in plain data, except in the fields with these `names`. The strings may have been cut
   * at an ellipsis, which can leave a part of a secret.
   */
  excerpts<T>(data: T, names: readonly string[] = []): T {
    if (this.#forms.length === 0) return data;
    if (typeof data === 'string') return this.#forms.reduce(withoutCutParts, this.text(data)) as T;
    if (Array.isArray(data)) return data.map((each) => this.excerpts(each, names)) as T;
    if (!isObject(data) || Object.getPrototypeOf(data) !== Object.prototype) return data;
    return Object.fromEntries(
      Object.entries(data).map(([name, each]) => [
        name,
        names.includes(name) ? each : this.excerpts(each, names),
      ]),
    ) as T;
  }

  error(thrown: unknown): unknown {
    if (!(thrown instanceof Error) || this.text(thrown.message) === thrown.message) return thrown;
    return Object.assign(thrown, {
      message: this.text(thrown.message),
      stack: this.text(thrown.stack ?? ''),
    });
  }
}
