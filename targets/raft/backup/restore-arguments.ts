/** The arguments of the commands `restore` and `verify`: backups, and then options as JSON. */
import { BadInputError, isRecord, unknownName } from '../../../src/index.ts';
import type { RestorePoint } from './recovery.ts';

export interface RestoreArguments {
  /** The name of a scheduled backup, or the contents of files. */
  readonly source: string | readonly Uint8Array[];
  readonly until: RestorePoint;
  readonly force: boolean;
}

const OPTIONS: readonly string[] = ['index', 'timeMs', 'force'];

/** Nothing is ignored or coerced by guess: the restore would replace the store with an unintended state. */
export function parseRestoreArguments(command: string, args: readonly unknown[]): RestoreArguments {
  const [first] = args;
  const source = typeof first === 'string' ? first : args.filter((arg) => arg instanceof Uint8Array);
  if (source.length === 0) throw invalid(`${command} needs a backup: ${command} @FILE`);
  const [options = {}, ...more] =
    typeof source === 'string' ? args.slice(1) : args.filter((arg) => !(arg instanceof Uint8Array));
  if (more.length > 0 || !isObject(options))
    throw invalid(`${command} takes files or one name, and then options as a JSON object`);
  const unknown = Object.keys(options).find((name) => !OPTIONS.includes(name));
  if (unknown !== undefined) throw new BadInputError('unknown-name', unknownName('option', unknown, OPTIONS));
  const { index, timeMs, force } = options;
  const until = {
    index: numberOption(index, Number.isSafeInteger, 'index must be a non-negative integer'),
    timeMs: numberOption(timeMs, Number.isFinite, 'timeMs must be a Unix time in milliseconds'),
  };
  return { source, until, force: isForced(force) };
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return isRecord(value) && !ArrayBuffer.isView(value);
}

/** A number may be quoted, as `jq --arg` does. */
function numberOption(given: unknown, isValid: (value: number) => boolean, rule: string): number | undefined {
  if (given === undefined) return undefined;
  const value = typeof given === 'string' && given.trim() !== '' ? Number(given) : given;
  if (typeof value === 'number' && isValid(value) && value >= 0) return value;
  throw invalid(`${rule}, not ${typeof given === 'number' ? given : JSON.stringify(given)}`);
}

function isForced(given: unknown): boolean {
  const isAmong = (...values: readonly unknown[]) => values.includes(given);
  if (isAmong(true, 'true', 'yes', 1, '1')) return true;
  if (isAmong(false, 'false', 'no', 0, '0', null, undefined)) return false;
  throw invalid(`force must be true or false, not ${JSON.stringify(given)}`);
}

function invalid(message: string): BadInputError {
  return new BadInputError('bad-argument', message);
}
