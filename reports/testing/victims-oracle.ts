/** Checks the words with which a report says what a fault has hit. */
import type { FaultRecord } from '../../src/index.ts';

/** The text lists the fault's links, or its nodes. A long list of nodes may end with a count. */
export function namesVictims(text: string, { nodes, links = [] }: FaultRecord): boolean {
  const pairs = links.map(([from, to]) => `${from} ${to}`);
  if (/[→↔]/.test(text)) return isSameSet(text.split(', ').flatMap(pairsIn), pairs);
  const [, list, note, middle] = /^(.*?)( \((?:with one-way links|bridged by (.*))\))?$/.exec(text)!;
  if (middle !== undefined) return lists(middle, nodes) && lists(list!, links.flat());
  const hasOneWay = links.some(([from, to]) => !pairs.includes(`${to} ${from}`));
  return lists(list!, nodes) && (note === undefined || hasOneWay);
}

function pairsIn(link: string): string[] {
  const [from, arrow, to] = link.split(' ');
  return arrow === '↔' ? [`${from} ${to}`, `${to} ${from}`] : [`${from} ${to}`];
}

function lists(text: string, nodes: readonly string[]): boolean {
  const [, list, more = 0] = /^(.*?)(?: and (\d+) more)?$/.exec(text)!;
  const named = list === '' ? [] : list!.split(', ');
  return named.every((node) => nodes.includes(node)) && named.length + Number(more) === new Set(nodes).size;
}

function isSameSet(a: readonly string[], b: readonly string[]): boolean {
  return new Set(a).symmetricDifference(new Set(b)).size === 0;
}
