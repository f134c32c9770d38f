/** The options that the ready-made roles share, and their validation. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { BadInputError, messageOf } from '../core/errors.ts';
import { unknownName } from '../core/nearest.ts';
import { noteInput } from '../input-files.ts';
import type { ServerNode, ServerRole } from '../target/server-target.ts';

/** A server's configuration, by the names in its own documentation. */
export type RoleConfig = Readonly<Record<string, string | number | boolean | readonly string[]>>;

/** The options of every ready-made role. */
export interface RoleOptions {
  /** Overrides the role's defaults. A function can choose values by node, or from `node.settings`. */
  readonly config?: RoleConfig | ((node: ServerNode) => RoleConfig);
  /** Default: the server's standard port. */
  readonly port?: number;
}

/** The options of a ready-made role for an SQL database. */
export interface DatabaseRoleOptions extends RoleOptions {
  /** SQL statements that run once, before the first start. */
  readonly schema?: string;
  /** A file with such statements, which run before those of `schema`. */
  readonly schemaFile?: string | URL;
  /** The database that has the schema, and that the URL names. */
  readonly database?: string;
}

/** A role that brings its installation, readiness check, restart policy and URL. */
export type ReadyMadeRole = ServerRole &
  Required<Pick<ServerRole, 'install' | 'ports' | 'ready' | 'restart' | 'url'>>;

export const ROLE_OPTIONS: readonly string[] = ['config', 'port'];
export const DATABASE_OPTIONS: readonly string[] = [...ROLE_OPTIONS, 'schema', 'schemaFile', 'database'];

const CONFIG_NAME = /^[A-Za-z][\w.-]*$/;
const DATABASE_NAME = /^[A-Za-z_][\w-]{0,62}$/;
const PORT_MAX = 65_535;

export function reject(role: string, problem: string): never {
  throw new BadInputError('bad-role', `the ${role} role: ${problem}`);
}

export function checkOptions(role: string, options: DatabaseRoleOptions, known: readonly string[]): void {
  if (typeof options !== 'object' || options === null)
    reject(role, `its options must be an object with any of ${known.join(', ')}`);
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown !== undefined) reject(role, unknownName('option', unknown, known));
  const { port, database, config = {} } = options;
  if (port !== undefined && !(Number.isInteger(port) && port >= 1 && port <= PORT_MAX))
    reject(role, `port must be an integer from 1 to ${PORT_MAX}`);
  if (database !== undefined && !DATABASE_NAME.test(database))
    reject(role, 'database must be a name of at most 63 letters, digits, underscores and hyphens');
  if (
    typeof config !== 'function' &&
    (typeof config !== 'object' || config === null || Array.isArray(config))
  )
    reject(role, 'config must map names to values');
}

/** How a server spells its configuration. */
export interface Dialect {
  readonly role: string;
  readonly defaults: RoleConfig;
  /** The names on which the role's address and readiness check depend. */
  readonly reserved: readonly string[];
  readonly booleans: readonly [no: string, yes: string];
  /** Gives the spellings of one name the same form. */
  canonical(name: string): string;
}

/** The defaults and the user's values, as text. A list gives one entry for each of its items. */
export function configOf(
  { role, defaults, reserved, booleans, canonical }: Dialect,
  { config = {} }: RoleOptions,
  node: ServerNode,
): (readonly [name: string, value: string])[] {
  const given = Object.entries(typeof config === 'function' ? config(node) : config);
  const merged = new Map(
    [...Object.entries(defaults), ...given].map(([name, all]) => [canonical(name), all]),
  );
  return [...merged].flatMap(([name, all]) => {
    if (!CONFIG_NAME.test(name)) reject(role, `"${name}" in config is not the name of a setting`);
    if (name === 'port') reject(role, 'give the port as the option "port", not in config');
    if (reserved.includes(name)) reject(role, `config cannot change ${name}, on which the role depends`);
    return [all].flat().map((value) => {
      if (typeof value === 'boolean') return [name, booleans[Number(value)]!] as const;
      if (typeof value !== 'number' && (typeof value !== 'string' || /[\0\r\n]/.test(value)))
        reject(role, `${name} in config must be a number, a boolean or one line of text`);
      return [name, String(value)] as const;
    });
  });
}

/** The schema as files for the data directory, in the order in which they run. Errors name these files. */
export function schemaFiles(
  role: string,
  { schema, schemaFile }: DatabaseRoleOptions,
): Record<string, string> {
  const files: Record<string, string> = {};
  if (schemaFile !== undefined) {
    const name = String(schemaFile).split('/').at(-1)!;
    try {
      files[`schema/${name}`] = readFileSync(schemaFile, 'utf8');
      noteInput(schemaFile instanceof URL ? fileURLToPath(schemaFile) : schemaFile);
    } catch (error) {
      reject(role, `cannot read schemaFile: ${messageOf(error)}`);
    }
  }
  if (schema === undefined) return files;
  if (typeof schema !== 'string') reject(role, 'schema must be SQL text; give a file as schemaFile');
  if (/^\S+\.sql$/.test(schema)) reject(role, `schema is SQL text; give "${schema}" as schemaFile`);
  return { ...files, 'schema/inline.sql': schema };
}
