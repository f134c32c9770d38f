/** Combines the facts of a Redis command with its arguments and its reply. */
import type { Call as DecodedCall } from '../../../protocols/call.ts';
import type { RedisFacts, ScriptCommand } from '../../../protocols/redis-facts.ts';
import { directOutcome, redisValueText } from '../../steps/call-text.ts';
import type { Statement } from './statements.ts';

export interface RedisDetails {
  /** The arguments, and the keys in the source of a script. */
  readonly args?: readonly string[];
  /** All keys of a command that treats several alike. */
  readonly keys?: readonly string[] | undefined;
  /** The commands of a script whose source is known. One that takes data may also write its arguments. */
  readonly script?: readonly ScriptCommand[];
  /** The source of a script, if the run has sent it. */
  readonly source?: string;
  /** The time to live that the command sets. */
  readonly lifetimeMs?: number | undefined;
  /** The command writes only what does not exist yet. */
  readonly isIfAbsent?: boolean;
  /** The elements of a reply that is a list. */
  readonly items?: readonly string[] | undefined;
}

/** These writes store no data. */
const METADATA_WRITE = /EXPIRE|PERSIST|^XGROUP$/;
/** These reads return none of a key's data. */
const PROBE = /^(EXISTS|[HLX]LEN|[SZ]CARD|P?TTL)$/;
/** A reply of 0 to these commands means that they did nothing. */
const COUNTING = /^(H?SETNX|SADD|PUBLISH)$/;
const EMPTY_RESULT = /^(\(nil\)|\[\]|\{\}|""|null|)$/;
const STREAM_ID = /\d{10,}-\d+/g;
/** By the command, or by the option of SET. */
const UNITS_MS: Readonly<Record<string, number>> = {
  EXPIRE: 1000,
  SETEX: 1000,
  EX: 1000,
  PEXPIRE: 1,
  PSETEX: 1,
  PX: 1,
};

export function redisStatement(call: DecodedCall, text: string): Statement {
  const { command } = call;
  const facts = call.facts as RedisFacts;
  const { value, error } = directOutcome(call) ?? {};
  const args = call.parameters.map(redisValueText);
  const options = args.slice(command === 'SET' ? 2 : 1).map((each) => each.toUpperCase());
  const kind = METADATA_WRITE.test(command) ? 'other' : facts.kind;
  const change = kind === 'write' ? facts.change : undefined;
  // A script that is not understood may touch any of its keys or none, so it stands for its own data.
  const keys = facts.isScript ? [] : facts.keys.map(keyText);
  const result = value === undefined ? '' : redisValueText(value);
  const items = Array.isArray(value) ? value.map(redisValueText) : undefined;
  const statement: Statement = {
    protocol: 'redis',
    kind,
    command,
    text,
    args,
    source: call.text,
    resource: keys[0] ?? args[0] ?? '',
    keys: command === 'MGET' || (keys.length > 1 && change !== 'takes') ? keys : undefined,
    data: dataArguments(command, args).join(' '),
    returned: result.replace(STREAM_ID, ''),
    items,
    row: command.startsWith('H') && args[1] !== undefined ? { column: '', value: args[1] } : undefined,
    change,
    lifetimeMs: lifetimeMs(command === 'SET' ? options : [command, options[0] ?? '']),
    isIfAbsent: [command, ...options, ...(facts.script ?? []).map((each) => each.command)].some((word) =>
      word.endsWith('NX'),
    ),
    isRejected: error !== undefined || (kind === 'commit' && value === null),
    isZero: result === '0',
    isVoid:
      (value === null && command !== 'GETSET' && change !== 'unknown') ||
      (items?.length === 0 && change === 'takes') ||
      (result === '0' && COUNTING.test(command)),
  };
  return facts.script === undefined ? statement : scriptStatement(statement, facts.script, result);
}

function keyText(key = '…'): string {
  return redisValueText(Buffer.from(key));
}

/** Leaves out counts and options, and the 1 that a program stores in a key that is only a marker. */
function dataArguments(command: string, args: readonly string[]): readonly string[] {
  if (command === 'LREM') return args.toSpliced(1, 1);
  return command === 'SET' && args.length > 2 ? args.slice(0, args[1] === '1' ? 1 : 2) : args;
}

function lifetimeMs(words: readonly string[]): number | undefined {
  const unit = words.findIndex((word) => UNITS_MS[word] !== undefined);
  return unit < 0 ? undefined : Number(words[unit + 1]) * UNITS_MS[words[unit]!]!;
}

/** The commands in a script's source say what it may do, and its result says whether it took anything. */
function scriptStatement(plain: Statement, script: readonly ScriptCommand[], result: string): Statement {
  const passed = plain.args!.slice(2);
  const args = [...passed, ...script.flatMap(({ key }) => (key === undefined ? [] : keyText(key)))];
  const known = { ...plain, args, data: passed.join(' '), script };
  if (plain.kind === 'read') {
    const fetches = script.filter(({ kind, command }) => kind === 'read' && !PROBE.test(command));
    const keys = (fetches.length > 0 ? fetches : script).map(({ key }) => keyText(key));
    return { ...known, resource: keys[0]!, keys };
  }
  const take = script.find(({ change }) => change === 'takes');
  const other = script.find(({ kind, change }) => kind === 'write' && change !== 'takes');
  const isEmpty = EMPTY_RESULT.test(result);
  if (take !== undefined && (other === undefined || !isEmpty))
    return { ...known, change: 'takes', resource: keyText(take.key), isVoid: isEmpty && result !== '' };
  return { ...known, resource: keyText(other?.key) };
}
