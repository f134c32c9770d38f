/** Quotes a line of a node's log. */
import type { LogLine } from '../../../core/log-line.ts';
import { unroundedJson } from '../../../core/unrounded-json.ts';
import { fieldsOf } from '../facts.ts';
import { moment, quotation } from './phrases.ts';

const COLOUR_CODES = /\p{Cc}\[[\d;]*m/gu;

/** A line is chosen by when and where it was logged, and no experiment relates it to the failure. */
export function logClause({ node, text, timeNs }: LogLine, when = `at ${moment(timeNs / 1e6)}`): string {
  const quoted = quotation(logText(text.replace(COLOUR_CODES, ''))).replace(/\."$/, '"');
  return `${when}, ${node} logged ${quoted} (this log line may be unrelated)`;
}

/** A structured line becomes its name and its scalar fields: `truncated: from 7, to 5`. */
function logText(text: string): string {
  const [, event, json] = /^(?:(\S+) )?(\{.*\})$/.exec(text) ?? [];
  if (json === undefined) return text.replace(/^.{0,30}?\d\d:\d\d:\d\d[.,\d]*(Z| UTC)?\]?\s+/, '');
  try {
    const { t, ts, time, level, caller, cause, name, msg, ...fields } = fieldsOf(unroundedJson(json));
    const scalars = Object.entries(fields).filter(([, value]) => typeof value !== 'object' && value !== '');
    return [event ?? msg ?? name, scalars.map((field) => field.join(' ')).join(', ')]
      .filter(Boolean)
      .join(': ');
  } catch {
    return text;
  }
}
