/**
 * Finds the messages that depend on a value only through a statistic. For example, a monitor polls a server
 * for its status, and the reply has the size of a compressed snapshot. The monitor gets no copy from that.
 */
import type { Differences } from './differences.ts';
import type { Transfer } from './transfers.ts';

/** The text of an id in the run and in its replay. */
export type Names = readonly [own: string, other: string];

const NUMBER = /\d+/g;
const PLAIN_TEXT = /^[\t\n\r -~]*$/;

/**
 * Returns the moments at which nodes sent plain text that lacks the id, and differs only in decimal numbers.
 * Such a number might be the id in another notation, so the result is empty unless the nodes are seen to
 * store or exchange the id as it is.
 */
export function statisticsOf(
  differences: Differences,
  transfers: readonly Transfer[],
  nodes: readonly string[],
  names: Names,
): Set<number> {
  const { actions } = differences;
  const differs = (at: number): boolean => 'data' in actions[at]! && differences.differsAt(at);
  const hasId = (at: number): boolean => differences.textsAt(at).every((text, i) => text.includes(names[i]!));
  const sends = transfers
    .filter(({ from, to, sent }) => nodes.includes(from) && nodes.includes(to) && differs(sent))
    .map(({ sent }) => sent);
  const writes = actions.flatMap(({ kind }, at) => (kind === 'file' && differs(at) ? at : []));
  if (![...sends, ...writes].some(hasId)) return new Set();
  return new Set(sends.filter((at) => !hasId(at) && differsOnlyInNumbers(...differences.textsAt(at))));
}

function differsOnlyInNumbers(own: string, other: string): boolean {
  return PLAIN_TEXT.test(own) && own.replace(NUMBER, '0') === other.replace(NUMBER, '0');
}
