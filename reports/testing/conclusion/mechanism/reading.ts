/** The rules by which the oracle reads the sentences about a mechanism, one phrase at a time. */
import { isTime } from '../../plain-ops.ts';
import type { Dated, PlainCall, PlainRun, ServedOp } from './plain-run.ts';

/** The recorded events that the phrases so far refer to. A later phrase may say "it" or "later" of them. */
export interface Reading {
  readonly node?: string | undefined;
  readonly op?: ServedOp | undefined;
  readonly call?: PlainCall | undefined;
  /** The second of two calls that a phrase has named together. */
  readonly other?: PlainCall | undefined;
  readonly file?: Dated<'file'> | undefined;
  /** The moment of the last event that was stated. */
  readonly at: number;
}

/** Returns every reading under which the phrase is true. A rule that only checks returns a boolean. */
type Interpretation = (groups: string[], reading: Reading, run: PlainRun) => readonly Reading[] | boolean;

export interface Rule {
  readonly pattern: RegExp;
  readonly interpret: Interpretation;
}

const SITE = String.raw`(?: \([^\s()]+:\d+\))?`;
const VALUE = String.raw`(?:\{.*?[}…]+|\[.*?(?:\]+(?!,\S)|…)|"[^"]*?["…]|-?\d+(?:\.\d+)?|true|false)`;
/** Each of these is one group of a rule's pattern. */
const SLOTS: Readonly<Record<string, string>> = {
  node: String.raw`(?!it )[\w-]+`,
  op: String.raw`(?:(?:the )?[\w-]+ ${VALUE}|the [\w-]+)(?: on key [^\s,.;]+)?`,
  call: `\`[^\`]+\`${SITE}`,
  site: SITE,
  path: String.raw`\S*[^\s,.;]`,
  time: String.raw`\d+\.\d{3} s`,
  gap: String.raw`less than 1 ms|\d+ ms|\d+\.\d s`,
  reply: String.raw`.+?(?= from |\.(?: |$)|, and |; the failure)`,
};

/** In `template`, `<node>` and the other slots stand for groups. */
export function rule(template: string, interpret: Interpretation): Rule {
  const source = template.replace(/<(\w+)>/g, (_, slot) => `(${SLOTS[slot]})`);
  return { pattern: new RegExp(`^(?:${source})`, 'i'), interpret };
}

export function isAt(time: string, moment: number, run: PlainRun): boolean {
  return isTime(time, run.msAt(moment) / 1000);
}

export function isGap(gap: string, from: number, until: number, run: PlainRun): boolean {
  const ms = run.msAt(until) - run.msAt(from);
  if (until < from) return false;
  return gap.startsWith('less') ? ms < 1 : isTime(gap, gap.endsWith('ms') ? ms : ms / 1000);
}

/** The readings in which the phrase is about one of these calls, which must be work for the operation. */
export function withCall(calls: readonly PlainCall[], reading: Reading, run: PlainRun): Reading[] {
  return calls
    .filter((call) => reading.op === undefined || run.isFor(call, reading.op))
    .map((call) => ({ ...reading, node: call.node, call, at: call.sent }));
}
