/** What `init` knows about an HTTP API, in one form for OpenAPI documents and recordings. */
import type { Data } from './data.ts';
import type { Schema } from './schema.ts';

export interface Parameter {
  readonly name: string;
  /** `path`, `query` or `header`. */
  readonly location: string;
  readonly isRequired: boolean;
  readonly schema: Schema;
}

export interface Body {
  /** The field of a step that sends such a body. No step sends a file or XML from an example. */
  readonly format: 'json' | 'form' | undefined;
  readonly mediaType: string;
  readonly schema: Schema;
}

export interface Endpoint {
  readonly method: string;
  /** The path with its base, and with parameters in braces. */
  readonly path: string;
  readonly parameters: readonly Parameter[];
  readonly body: Body | undefined;
  /** The schema of the successful response. */
  readonly result: Schema;
  /** The source says that the request can create something. */
  readonly creates: boolean;
  /** The source describes the request with a verb such as "start" or "send". */
  readonly isAction?: boolean;
  readonly isDeprecated?: boolean;
  /** For the fields of the body that were seen to hold an id, the noun of the record that has that id. */
  readonly foreignKeys?: ReadonlyMap<string, string>;
}

/** The fields of a draft that authenticate its requests. */
export interface Access {
  /** The request that creates the account, because a test starts without data. */
  readonly signUp?: Data | undefined;
  readonly login?: readonly (Data | string)[];
  readonly headers?: Readonly<Record<string, string>>;
  /** The client sends the user and the password as basic authentication. */
  readonly isBasic?: boolean;
}

export interface Api {
  /** The endpoints other than the login. */
  readonly endpoints: readonly Endpoint[];
  /** A recording shows only the requests that someone happened to make. */
  readonly isPartial: boolean;
  readonly access: Access;
  /** The port that the source names. Its host is never used. */
  readonly port: number | undefined;
  /** A request without credentials that succeeds once the server is ready. */
  readonly ready?: string | undefined;
  /** Sentences about the parts of the source that were not read. */
  readonly notes: readonly string[];
}

export function bodyFormat(mediaType: string): Body['format'] {
  if (/[/+]json\b|\*\/\*/i.test(mediaType)) return 'json';
  return /urlencoded/i.test(mediaType) ? 'form' : undefined;
}

export function isParameter(segment: string | undefined): boolean {
  return segment?.endsWith('}') === true;
}

/** The segments of a path, without the suffix that selects the format. */
export function pathSegments(path: string): string[] {
  return path
    .replace(/\.json$/, '')
    .split('/')
    .filter(Boolean);
}
