/** The short forms in which a diagnosis quotes operations, calls and replies. */
import { isInPackage, positionText } from '../../../core/code-position.ts';
import type { CallStack } from '../../../core/program-action.ts';
import { tellingFrame } from '../../steps/call-sites.ts';
import type { Call } from './calls.ts';
import type { OperationLabel, Quote } from './diagnosis.ts';
import type { Recording, Request } from './recording.ts';

const STATEMENT_CHARS_MAX = 64;
/** The condition of a query, and the values of an update, are often the point. */
const SQL_CHARS_MAX = 110;
const VALUE_CHARS_MAX = 36;
const ERROR_CHARS_MAX = 80;
/** Applied in this order, until a statement is short enough. */
const ABBREVIATIONS: readonly (readonly [RegExp, string])[] = [
  [/\b([\da-f]{4})[-\da-f]{16,}/g, '$1…'],
  [/("\w+"\.)?"(\w+)"(?=[ ,)=]|$)/g, '$2'],
  [/ RETURNING .*/i, ''],
  [/(?<=^INSERT INTO \S+) ?\([^)]*\)/i, ''],
  [/(?<!^SELECT |^WITH \w+ AS )\( ?SELECT .*\)/i, '(…)'],
  [/(?<=^SELECT ).{12,}?(?= FROM )/i, '…'],
  [/ ON CONFLICT.*?DO (?=UPDATE)/i, ' … '],
  [/ VALUES .* … UPDATE/i, ' …'],
  [/ (ORDER BY|ON CONFLICT)\b.*/i, ' …'],
];

function clipped(text: string, length: number): string {
  return text.length <= length ? text : `${text.slice(0, length - 1).replace(/ \S{0,12}$/, ' ')}…`;
}

/** Such as `add 3 on key 0`, or `transfer {from: 1, to: 2, amount: 3}`. */
export function operationLabel({ index, f, key, value, subject }: Request): OperationLabel {
  if (subject !== undefined) return { index, name: `the ${f} (op ${index}) of ${subject}` };
  const on = key === undefined ? '' : ` on key ${clipped(String(key), VALUE_CHARS_MAX)}`;
  const json = JSON.stringify(value ?? null);
  // The beginning of nested objects, which is all that would fit, says nothing about the operation.
  if (json === 'null' || json.includes('":{')) return { index, name: `the ${f} (op ${index})${on}` };
  const text = json.replace(/(,?)"(\w+)":/g, (_, comma, name) => `${comma && ', '}${name}: `);
  return { index, name: `${f} ${clipped(text, VALUE_CHARS_MAX)}${on}` };
}

export function resultLabel({ result }: Request): string {
  return clipped(JSON.stringify(result ?? null), VALUE_CHARS_MAX);
}

export function replyLabel({ reply, protocol, isRejected }: Call): string {
  const http = reply.startsWith('200 ') ? reply.slice(4) : `HTTP ${reply}`;
  const text = protocol === 'http' ? http : reply.replace(/^\(([^(),]*)\)$/, '$1');
  return clipped(text, isRejected ? ERROR_CHARS_MAX : VALUE_CHARS_MAX);
}

export function callQuote(run: Recording, call: Call): Quote {
  const isSql = call.protocol === 'sql';
  const short = ABBREVIATIONS.slice(0, isSql ? undefined : 1).reduce(
    (rest, [pattern, by]) => (rest.length > STATEMENT_CHARS_MAX ? rest.replace(pattern, by) : rest),
    // Backticks enclose a quote, and MySQL's around a name add nothing to it.
    call.text.replaceAll('`', ''),
  );
  return { text: clipped(short, isSql ? SQL_CHARS_MAX : STATEMENT_CHARS_MAX), site: callSite(run, call) };
}

/** A line that sends different statements is in a shared helper, so the line of its caller says more. */
function callSite(run: Recording, call: Call): string | undefined {
  const different = run.calls.filter(
    ({ protocol, kind, shape, isRejected }) =>
      protocol === call.protocol &&
      (kind !== 'other' || protocol === 'other') &&
      shape !== call.shape &&
      !isRejected,
  );
  const position = tellingFrame(
    call.stack,
    ({ file, line }) =>
      different.filter(({ stack }) => stack.some((each) => each.line === line && each.file === file)).length,
  );
  return positionIn(call.stack.slice(position));
}

/** The user's nearest line, or else the position in a package. Undefined for a native program. */
export function positionIn(stack: CallStack): string | undefined {
  const own = stack.filter((frame) => !isInPackage(frame));
  return positionText(own.length > 0 ? own : stack);
}
