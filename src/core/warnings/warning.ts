/** Warnings as data, and the two fields in which results hold them. */
import type { Warning, WarningRow, WarningRows } from './row.ts';
import { WARNINGS, type WarningCode } from './table.ts';

export type { Warning };

/** A result with warnings. */
export interface Warned {
  /** Sentences that limit what the verdict means. They are shown beside it. */
  readonly warnings?: readonly string[] | undefined;
  /** The same warnings with their codes. A user's checker and a result of an older release lack them. */
  readonly warningDetails?: readonly Warning[] | undefined;
}

type DataOf<Code extends WarningCode> = Parameters<(typeof WARNINGS)[Code]['text']>;

export function warning<Code extends WarningCode>(code: Code, ...[given]: DataOf<Code>): Warning {
  const { subject = '', ...data } = (given ?? {}) as { readonly subject?: string };
  return { code, subject, data, message: (WARNINGS[code] as WarningRow).text(given as never) };
}

export function accompaniesFailure({ code }: Warning): boolean {
  const rows: WarningRows = WARNINGS;
  return Object.hasOwn(rows, code) && rows[code]!.accompaniesFailure === true;
}

/** Equal for two warnings that say the same about different runs. */
export function warningKey({ code, subject }: Warning): string {
  return JSON.stringify([code, subject]);
}

export function warningFields(warnings: readonly Warning[]): {
  readonly warnings: readonly string[];
  readonly warningDetails: readonly Warning[];
} {
  return { warnings: warnings.map(({ message }) => message), warningDetails: warnings };
}

/** Adds warnings to a result. Without any, the result does not get the fields. */
export function withWarnings<T extends Warned>(result: T, added: readonly Warning[]): T {
  return added.length === 0 ? result : { ...result, ...warningFields([...warningsIn(result), ...added]) };
}

export function warningsIn({ warnings = [], warningDetails = [] }: Warned): Warning[] {
  return warnings.map((text) => warningDetails.find(({ message }) => message === text) ?? untyped(text));
}

/** Releases up to 0.4.0 stored only this phrase to mark a run that checked no data. */
const FORMER_LIVENESS_ONLY = 'only liveness was checked';
/** A number, but not the digits of a name such as `n1` or `/v2`. */
const NUMBER = /(?<![\w/-])\d[\d,.]*( (ms|s|min|h)\b)? ?/g;

/** Only its text tells what such a warning is about. Its numbers may differ from seed to seed. */
function untyped(message: string): Warning {
  const code: WarningCode = message.includes(FORMER_LIVENESS_ONLY) ? 'liveness-only' : 'untyped';
  const subject = message
    .replace(/^seed \d+( and \S+ more)?: /, '')
    .replace(NUMBER, '#')
    .replace(/#+/g, '#');
  return { code, subject, data: {}, message };
}

export function isLivenessOnly(result: Warned): boolean {
  return warningsIn(result).some(({ code }) => code === 'liveness-only');
}
