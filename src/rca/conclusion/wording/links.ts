/** Describes the links of a network fault. Shrinking removes links, so the name of a shape proves nothing. */
import { CLIENTS } from '../../../core/cluster.ts';
import type { FaultFact } from '../facts.ts';
import { counted, listed, nodesText } from './phrases.ts';

type Link = readonly [from: string, to: string];

/** All links from the senders to the receivers. */
export interface Cut {
  readonly senders: readonly string[];
  readonly receivers: readonly string[];
  /** How many of the links in the other direction are affected too. */
  readonly reverse: 'all' | 'some' | 'none';
}

const LINKS_LISTED_MAX = 3;

function linksOf({ value }: FaultFact): Link[] {
  const isLink = (link: unknown): link is Link =>
    Array.isArray(link) && link.length === 2 && link.every((end) => typeof end === 'string');
  return Array.isArray(value.links) ? value.links.filter(isLink) : [];
}

/** The cut that has all these links, in either direction, if there is one. */
export function cutOf(links: readonly Link[]): Cut | undefined {
  const targets = new Map<string, Set<string>>();
  for (const [from, to] of links) targets.set(from, (targets.get(from) ?? new Set()).add(to));
  const cuts = [...targets.values()].flatMap(([...receivers]): Cut[] => {
    const senders = [...targets.keys()].filter((from) => receivers.every((to) => targets.get(from)!.has(to)));
    const size = senders.length * receivers.length;
    const back = links.filter(([from, to]) => receivers.includes(from) && senders.includes(to)).length;
    if (size + back !== links.length) return [];
    return [{ senders, receivers, reverse: back === size ? 'all' : back === 0 ? 'none' : 'some' }];
  });
  return cuts.sort((a, b) => a.senders.length - b.senders.length)[0];
}

function sidesOf({ senders, receivers }: Cut, { leader }: FaultFact, nodes: readonly string[]): string[] {
  const ends = [...senders, ...receivers];
  const isWhole = ends.length === nodes.length && !ends.includes(CLIENTS);
  const side = (own: readonly string[]): string =>
    isWhole && 2 * own.length > ends.length ? 'the other nodes' : nodesText(own, nodes, leader);
  return [side(senders), side(receivers)];
}

function portText({ value }: FaultFact): string {
  return typeof value.port === 'number' ? ` on port ${value.port}` : '';
}

/** `from n1 to n2`, `between n1 and the other nodes`: this follows "messages" or "connections". */
export function linksText(fact: FaultFact, nodes: readonly string[]): string {
  const links = linksOf(fact);
  const cut = cutOf(links);
  const port = portText(fact);
  if (links.length === 0) return `of ${nodesText(fact.victims, nodes)}${port}`;
  if (cut !== undefined && cut.reverse !== 'some') {
    const [from, to] = sidesOf(cut, fact, nodes);
    if (cut.reverse === 'none') return `from ${from} to ${to}${port}`;
    return to!.includes(' and ')
      ? `from ${from} to ${to} and back${port}`
      : `between ${from} and ${to}${port}`;
  }
  const name = (node: string): string => nodesText([node], nodes);
  if (links.length <= LINKS_LISTED_MAX)
    return listed(links.map(([from, to]) => `from ${name(from)} to ${name(to)}`)) + port;
  return `on ${counted(links.length, 'link')} among ${nodesText([...new Set(links.flat())], nodes)}${port}`;
}

export function partitionText(fact: FaultFact, nodes: readonly string[]): string {
  const cut = cutOf(linksOf(fact));
  if (cut === undefined) return `a partition blocked messages ${linksText(fact, nodes)}`;
  const [from, to] = sidesOf(cut, fact, nodes);
  if (cut.reverse === 'all') return `a partition cut ${from} off from ${to}${portText(fact)}`;
  const kind = cut.reverse === 'none' ? 'one-way partition' : 'partition';
  return `a ${kind} blocked messages from ${from} to ${to}${portText(fact)}`;
}
