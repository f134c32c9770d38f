/**
 * Faults as bands over the time axis. Each nemesis has a colour, so that the same
 * fault looks the same in every chart.
 */
import { type FaultRecord, hitNodes, linksText, type RunResult, sparesNodes } from '../../../src/index.ts';
import { momentText } from '../format.ts';
import type { Span } from './window.ts';

export interface Band {
  readonly fromMs: number;
  readonly untilMs: number;
  readonly nemesis: string;
  readonly colour: number;
  /** `partition n1, n2` */
  readonly label: string;
  /** The label without a list of links. */
  readonly briefLabel: string;
  /** `partition n1, n2: 3.200 s to 8.100 s` */
  readonly title: string;
}

/** More bands than this would be a grey wall: the longest are drawn. */
const BANDS_MAX = 600;
const COLOURS = 9;
const COLOUR_OWNERS = ['partition', 'kill', 'pause', 'clock', 'packet', 'power'];
const ROWS_MAX = 8;
const NODES_SHOWN_MAX = 8;
const LINKS_SHOWN_MAX = 4;

/** The nemeses that injected a fault, in the order of the scenario. */
function nemesesOf({ scenario, faults }: RunResult): string[] {
  return [...new Set([...scenario.nemeses, ...faults.map((fault) => fault.nemesis)])].filter((name) =>
    faults.some((fault) => fault.nemesis === name),
  );
}

/** Common nemeses have the same colour in every report; the others take the colours that are free. */
export function coloursOf(result: RunResult): Map<string, number> {
  const nemeses = nemesesOf(result);
  const free = Array.from({ length: COLOURS }, (_, i) => COLOURS - 1 - i).filter(
    (colour) => !nemeses.some((name) => name === COLOUR_OWNERS[colour]),
  );
  const others = nemeses.filter((name) => !COLOUR_OWNERS.includes(name));
  const colourOf = (name: string): number =>
    COLOUR_OWNERS.includes(name) ? COLOUR_OWNERS.indexOf(name) : free[others.indexOf(name) % free.length]!;
  return new Map(nemeses.map((name) => [name, colourOf(name)]));
}

/** Bands of the faults until the end of the run, in order of time. */
export function bandsOf(result: RunResult, endMs: number): Band[] {
  const colours = coloursOf(result);
  const bands = result.faults.map((fault) => {
    const until = fault.untilMs === null ? ', active at the end' : ` to ${momentText(fault.untilMs)}`;
    const label = `${fault.nemesis} ${victimsText(fault)}`;
    return {
      fromMs: fault.atMs,
      untilMs: fault.untilMs ?? Math.max(endMs, fault.atMs),
      nemesis: fault.nemesis,
      colour: colours.get(fault.nemesis)!,
      label,
      briefLabel: `${fault.nemesis} ${victimsText(fault, 0)}`,
      title: `${label}: ${momentText(fault.atMs)}${until}`,
    };
  });
  if (bands.length <= BANDS_MAX) return bands;
  const longest = bands.toSorted((a, b) => b.untilMs - b.fromMs - (a.untilMs - a.fromMs));
  return longest.slice(0, BANDS_MAX).sort((a, b) => a.fromMs - b.fromMs);
}

/**
 * Assigns each band the first free row, so that overlapping faults stay visible. If there are too many, they
 * share the last row.
 */
export function stackBands(bands: readonly Span[]): { rows: number[]; rowCount: number } {
  const freeAt: number[] = [];
  const rows = bands.map(({ fromMs, untilMs }) => {
    const free = freeAt.findIndex((end) => end <= fromMs);
    const row = free >= 0 ? free : Math.min(freeAt.length, ROWS_MAX - 1);
    freeAt[row] = Math.max(freeAt[row] ?? 0, untilMs);
    return row;
  });
  return { rows, rowCount: freeAt.length };
}

/** What a fault hit: its nodes, or else its links as the console lists them, if the nodes would mislead. */
export function victimsText(
  { nodes, links }: Pick<FaultRecord, 'nodes' | 'links'>,
  linksMax = LINKS_SHOWN_MAX,
): string {
  if (links === undefined) return nodesText(nodes);
  if (links.length <= linksMax) return linksText(links);
  return sparesNodes({ nodes, links })
    ? `${nodesText(hitNodes({ nodes, links }))} (bridged by ${nodesText(nodes)})`
    : `${nodesText(nodes)} (with one-way links)`;
}

/** In natural order: a nemesis lists its victims as it drew them. */
export function nodesText(given: readonly string[]): string {
  const nodes = given.toSorted((a, b) => a.length - b.length || Number(a > b) - Number(a < b));
  if (nodes.length <= NODES_SHOWN_MAX) return nodes.join(', ');
  return `${nodes.slice(0, NODES_SHOWN_MAX).join(', ')} and ${nodes.length - NODES_SHOWN_MAX} more`;
}

/** When the page's time axis ends: nothing that is shown lies beyond. */
export function endOf(result: RunResult, lastOpMs: number): number {
  const end = Math.max(1, result.durationMs, lastOpMs);
  return result.faults.reduce((latest, fault) => Math.max(latest, fault.untilMs ?? fault.atMs), end);
}
