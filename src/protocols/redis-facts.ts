/** What a Redis command reads and writes, by Redis's own command table. An unknown command may write. */
import { createRequire } from 'node:module';
import { type Access, combinedAccess, type Facts, NO_ACCESS, UNKNOWN_WRITE } from './facts.ts';
import { scriptCalls } from './lua-script.ts';

export interface RedisFacts extends Facts {
  /** Drivers send such commands on every connection, and some have a password among their arguments. */
  readonly isHousekeeping: boolean;
  readonly isScript: boolean;
  /** The keys that the command names, or the channel to which it publishes. */
  readonly keys: readonly string[];
  /** The commands of a script whose source names them all. Some may be in a branch that does not run. */
  readonly script?: readonly ScriptCommand[];
}

export interface ScriptCommand extends Access {
  readonly command: string;
  /** Undefined if the script computes it. */
  readonly key: string | undefined;
}

interface TableEntry {
  readonly flags: readonly string[];
  readonly subcommands?: Table;
}

type Table = Readonly<Record<string, TableEntry>>;

const KEYS_MAX = 10_000;
/** These commands are a handshake until the client sends one that concerns data. */
export const HANDSHAKE: RegExp = /^(AUTH|HELLO|CLIENT|INFO|SELECT|COMMAND)$/;
const HOUSEKEEPING = new RegExp(`${HANDSHAKE.source}|^(PING|QUIT|CONFIG|ACL|MIGRATE|MULTI)$`);
/** The first argument of these commands is a script or its SHA. */
export const EVAL: RegExp = /^EVAL(SHA)?(_RO)?$/;
const SCRIPT = new RegExp(`${EVAL.source}|^FCALL(_RO)?$`);
const PUBLISH = /^S?PUBLISH$/;
const KEY_PREFIX = /^[A-Za-z_.-]{1,24}(?=:|$)/;
const TRANSACTION_KINDS: Readonly<Record<string, Access['kind']>> = {
  MULTI: 'begin',
  EXEC: 'commit',
  DISCARD: 'rollback',
};
/** The table says that a command writes, but not how. */
const CHANGES: readonly (readonly [RegExp, Access['change']])[] = [
  [/POP|MOVE$|^(H?GETDEL|XREADGROUP|X(AUTO)?CLAIM)$/, 'takes'],
  [/INCR|DECR|PUSH|^(APPEND|LINSERT|XADD|S?PUBLISH)$/, 'adds'],
  [/^(H?M?|P|L|GET)SET(NX|EX|RANGE|BIT)?$|^[SZ]ADD$/, 'replaces'],
  [/^([HX]?DEL|UNLINK|[LSZ]REM\w*|[LX]TRIM|XACK|FLUSH(ALL|DB))$/, 'removes'],
];

type Library = { readonly table: Table } & Pick<typeof import('@ioredis/commands'), 'getKeyIndexes'>;

let loaded: Library | undefined;

/** The package's functions do not give the flags of subcommands, so its table is read too. */
function library(): Library {
  loaded ??= createRequire(import.meta.url)('#redis-commands') as Library;
  return loaded;
}

/** `words` are the command and its arguments. `source` is the script of an EVALSHA, if it is known. */
export function redisFacts(words: readonly string[], source?: string): RedisFacts {
  const [command, args] = [words[0]?.toUpperCase() ?? '', words.slice(1)];
  const keys = commandKeys(command, args);
  const facts: RedisFacts = {
    name: commandName(command, SCRIPT.test(command) ? keys[0] : args[0]),
    isHousekeeping: HOUSEKEEPING.test(command),
    isScript: SCRIPT.test(command),
    keys,
    ...commandAccess(command, args[0], keys),
  };
  if (!EVAL.test(command)) return facts;
  const script = scriptCalls((command.startsWith('EVALSHA') ? source : args[0]) ?? '')?.map((call) => {
    const key = typeof call.key === 'number' ? keys[call.key] : call.key;
    const known =
      key === undefined ? [] : typeof call.key === 'number' ? [key] : commandKeys(call.command, [key]);
    return { ...commandAccess(call.command, key, known), command: call.command, key };
  });
  if (script === undefined) return facts;
  const { kind, reads, writes } = combinedAccess(script);
  if (kind !== 'write' || facts.kind === 'read')
    return { ...facts, kind: 'read', reads, writes: [], change: undefined, script };
  const isComputed = script.some((each) => each.kind === 'write' && each.writes.length === 0);
  return { ...facts, reads, writes: isComputed ? [...new Set([...writes, ...keys])] : writes, script };
}

/** A command is named with the prefix of its first key, as in `SET lock:*`, or with its subcommand. */
function commandName(command: string, key = ''): string {
  if (!/^[A-Z][A-Z._-]{0,39}$/.test(command)) return '?';
  const prefix = HOUSEKEEPING.test(command) || command === 'ECHO' ? undefined : KEY_PREFIX.exec(key)?.[0];
  return prefix === undefined ? command : `${command} ${prefix}${prefix === key ? '' : ':*'}`;
}

function tableEntry(table: Table, name = ''): TableEntry | undefined {
  const key = name.toLowerCase();
  return Object.hasOwn(table, key) ? table[key] : undefined;
}

function commandKeys(command: string, args: readonly string[]): string[] {
  if (PUBLISH.test(command)) return args.slice(0, 1);
  const { table, getKeyIndexes } = library();
  if (tableEntry(table, command) === undefined) return [];
  // The library allocates as many keys as one of the first two arguments announces.
  const limit = Math.min(args.length, KEYS_MAX);
  const bounded = args.map((each, i) => (i < 2 && Number(each) > limit ? limit : each));
  return getKeyIndexes(command.toLowerCase(), bounded).flatMap((i) => args[i] ?? []);
}

function commandAccess(command: string, subcommand: string | undefined, keys: readonly string[]): Access {
  const kind = TRANSACTION_KINDS[command];
  if (kind !== undefined) return { ...NO_ACCESS, kind };
  const entry = tableEntry(library().table, command);
  const hasSubcommand = entry?.subcommands !== undefined && !HOUSEKEEPING.test(command);
  const flags = (hasSubcommand ? tableEntry(entry.subcommands, subcommand) : entry)?.flags;
  if (flags === undefined) return UNKNOWN_WRITE;
  if (flags.includes('readonly')) return { kind: 'read', reads: keys, writes: [] };
  if (!flags.includes('write') && !SCRIPT.test(command) && !PUBLISH.test(command)) return NO_ACCESS;
  const change = CHANGES.find(([pattern]) => pattern.test(command))?.[1] ?? 'unknown';
  return { kind: 'write', reads: change === 'takes' ? keys : [], writes: keys, change };
}
