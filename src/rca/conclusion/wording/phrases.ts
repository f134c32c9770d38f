/** Times, amounts, lists and operations as a conclusion writes them. */
import { CLIENTS } from '../../../core/cluster.ts';
import type { History } from '../../../core/history/history.ts';
import { counted, listed, moment } from '../../../core/wording.ts';

export { counted, listed, moment };

const NUMBERS = ['zero', 'one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine'];
const NODES_LISTED_MAX = 4;
const VALUE_CHARS_MAX = 24;
/** The end of a message often has its decisive value, so only an unusually long one is cut. */
const QUOTE_CHARS_MAX = 300;
/** Some workloads pad their keys and values to a given size. */
const PADDING = /(\D)\1{11,}/g;
const UNITS = [
  [7_200_000, 3_600_000, 'h'],
  [120_000, 60_000, 'min'],
  [1000, 1000, 's'],
] as const;

/** `0.4 ms`, `250 ms`, `4 s`, `2.5 min` */
export function duration(ms: number): string {
  const unit = UNITS.find(([fromMs]) => ms >= fromMs);
  if (unit !== undefined) return `${Number((ms / unit[1]).toFixed(1))} ${unit[2]}`;
  return `${ms < 1 ? Number(ms.toPrecision(1)) : Math.round(ms)} ms`;
}

export function percent(ratio: number): string {
  return `${Number((100 * ratio).toPrecision(3))}%`;
}

/** `one node`, `three nodes`, `12 nodes` */
export function nodeCountText(count: number): string {
  return `${NUMBERS[count] ?? count} ${count === 1 ? 'node' : 'nodes'}`;
}

/** `n1 and n3`, `all three nodes`, `the leader n2` */
export function nodesText(some: readonly string[], all: readonly string[], leader?: string): string {
  if (some.length === 1 && some[0] === leader && all.length > 1) return `the leader ${leader}`;
  if (all.length > 2 && some.length === all.length && all.every((node) => some.includes(node)))
    return `all ${nodeCountText(all.length)}`;
  if (some.length > NODES_LISTED_MAX) return `${some.length} nodes`;
  const sorted = some.toSorted((a, b) => all.indexOf(a) - all.indexOf(b));
  return listed(sorted.map((node) => (node === CLIENTS ? 'the clients' : node)));
}

/** The first line of a text, cut off after a word if it is too long. */
export function clipped(text: string, charsMax: number): string {
  const line = text.trim().split('\n', 1)[0]!.trimEnd().replace(PADDING, '…');
  return line.length <= charsMax ? line : `${line.slice(0, charsMax).replace(/[,;:]? \S*$|.$/, '')}…`;
}

/** A log line or an error in quotation marks. */
export function quotation(text: string): string {
  return `"${clipped(text, QUOTE_CHARS_MAX)}"`;
}

/** Undefined for a value that is too large or too nested to read in a sentence. */
export function valueText(value: unknown): string | undefined {
  const text = JSON.stringify(value ?? null);
  return text.length > VALUE_CHARS_MAX || /\{|\[\[/.test(text) ? undefined : text;
}

/** `"write 3" on key 0`. The quotes let any name of an operation stand in a sentence. */
export function operationText(history: History, op: number): string {
  const [f, key, value = null] = [history.fAt(op), history.keyAt(op), history.valueAt(op)];
  const subject = history.wordingAt(op)?.subject;
  if (subject !== undefined) return `"${f}" (op ${op}) of ${subject}`;
  const argument = value === null ? '' : valueText(value)?.replaceAll('"', '');
  const call = argument === undefined ? `"${f}" (op ${op})` : `"${`${f} ${argument}`.trimEnd()}"`;
  return key === undefined ? call : `${call} on key ${key}`;
}

/** Adds the capital letter and the period. Names, such as those of nodes, keep their case. */
export function sentence(text: string, nodes: readonly string[]): string {
  const [word = ''] = /^[\w./-]*/.exec(text)!;
  const isName = nodes.includes(word) || !/^[a-z]+$/.test(word);
  return `${isName ? text : text[0]!.toUpperCase() + text.slice(1)}${/[.…!?]$/.test(text) ? '' : '.'}`;
}
