/** The state of each node during an outage: whether its process ran, and which role it reported. */
import type { NodeSpan } from '../../../src/index.ts';
import { periodText, plainText, plural } from '../format.ts';
import { cell, type Picture, table } from '../picture.ts';
import type { Span } from './window.ts';

const NODES_MAX = 20;
const SPANS_MAX = 2;

/** `spans` are those of the whole run. Null if the nodes are not known, as for a history file. */
export function outageStatesOf(
  spans: readonly NodeSpan[],
  nodes: readonly string[],
  outage: Span,
): Picture | null {
  const names = [...new Set([...nodes, ...spans.map(({ node }) => node)])];
  if (names.length === 0) return null;
  // A node that was restarted by the heal with which the outage begins was not down during it.
  const during = spans.filter(({ fromMs, untilMs }) => fromMs < outage.untilMs && untilMs > outage.fromMs);
  const hasRoles = spans.some(isRole);
  const rows = names.slice(0, NODES_MAX).map((name) => {
    const own = during.filter(({ node }) => node === name);
    const stops = own.filter(({ kind }) => kind === 'down' || kind === 'paused');
    const roles = own.filter(isRole);
    const terms = roles.filter(({ kind }) => kind === 'leader');
    const isNeverUp = stops.some((stop) => covers(stop, outage));
    const process = stops.length === 0 ? 'up throughout' : spansText(stops, outage);
    const role = spansText(terms.length > 0 ? terms : roles, outage) || 'neither leader nor candidate';
    return [
      cell(plainText(name)),
      cell(
        stops.length === 0 || isNeverUp ? process : `${process}; otherwise up`,
        stops.length > 0 ? 'disputed' : 'plain',
      ),
      ...(hasRoles ? [cell(role, roles.length === 0 ? 'faint' : 'plain')] : []),
    ];
  });
  const hasLeader = during.some(({ kind }) => kind === 'leader');
  const notes = [
    'A node counts as up unless faultline paused it or saw it end.',
    hasRoles ? 'The roles are those that the nodes reported.' : 'No node reported a role in this run.',
    ...(names.length > NODES_MAX ? [`Not listed: ${plural(names.length - NODES_MAX, 'node')}.`] : []),
  ];
  const leadership = hasRoles && !hasLeader ? ': no leader is known' : '';
  return table({
    title: `The nodes during the outage, ${periodText(outage.fromMs, outage.untilMs)}${leadership}`,
    columns: ['node', 'process', ...(hasRoles ? ['role'] : [])],
    rows,
    note: notes.join(' '),
  });
}

function isRole({ kind }: NodeSpan): boolean {
  return kind === 'leader' || kind === 'candidate';
}

function covers(span: Span, outage: Span): boolean {
  return span.fromMs <= outage.fromMs && span.untilMs >= outage.untilMs;
}

/** The last spans, because failed elections may follow each other for the whole outage. */
function spansText(spans: readonly NodeSpan[], outage: Span): string {
  const texts = spans.slice(-SPANS_MAX).map((span) => {
    const [fromMs, untilMs] = [Math.max(span.fromMs, outage.fromMs), Math.min(span.untilMs, outage.untilMs)];
    return `${span.label} ${covers(span, outage) ? 'throughout' : periodText(fromMs, untilMs)}`;
  });
  const earlier = spans.length - texts.length;
  return texts.join('; ') + (earlier > 0 ? ` (and ${earlier} earlier)` : '');
}
