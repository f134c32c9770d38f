/**
 * Checks the sentences about a service's mechanism against the recorded actions, without the code that
 * recognized the mechanism. Text that no rule recognizes is an error, so new wording needs a new rule.
 */
import { CALL_RULES } from './call-rules.ts';
import { DATA_RULES } from './data-rules.ts';
import { EVENT_RULES } from './event-rules.ts';
import { FAULT_RULES, omittedFault } from './fault-rules.ts';
import { FILE_RULES } from './file-rules.ts';
import { OUTAGE_RULES } from './outage-rules.ts';
import { PATTERN_RULES } from './pattern-rules.ts';
import { PlainRun, type RunRecord } from './plain-run.ts';
import type { Reading } from './reading.ts';
import { SEQUENCE_RULES } from './sequence-rules.ts';

const RULES = [
  EVENT_RULES,
  FAULT_RULES,
  CALL_RULES,
  FILE_RULES,
  PATTERN_RULES,
  DATA_RULES,
  SEQUENCE_RULES,
  OUTAGE_RULES,
].flat();
/** The punctuation and the conjunctions between two phrases, which claim nothing. */
const CONNECTIVE = /^[.,;: ]*(?:(?:and|but|although|when) )?/i;

/** Throws unless one choice of recorded events makes every phrase true. */
export function expectTrueMechanism(sentences: readonly string[], record: RunRecord): void {
  if (sentences.length === 0) return;
  const run = new PlainRun(record);
  const whole = sentences.join(' ');
  let shortestRest = whole;
  const isTrue = (text: string, reading: Reading): boolean => {
    const rest = text.replace(CONNECTIVE, '');
    if (rest === '') return true;
    if (rest.length < shortestRest.length) shortestRest = rest;
    return RULES.some(({ pattern, interpret }) => {
      const [phrase, ...groups] = pattern.exec(rest) ?? [];
      if (phrase === undefined) return false;
      const result = interpret(groups, reading, run);
      const readings = typeof result === 'boolean' ? (result ? [reading] : []) : result;
      return readings.some((next) => isTrue(rest.slice(phrase.length), next));
    });
  };
  if (!isTrue(whole, { at: -1 })) throw new Error(`"${shortestRest}" is false, in: ${whole}`);
  const omitted = omittedFault(whole, run);
  if (omitted) throw new Error(`The ${omitted.f} at ${omitted.atMs} ms is omitted from: ${whole}`);
}
