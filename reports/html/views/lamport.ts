/**
 * A Lamport diagram: a lane per client and node, time from top to bottom, and one labelled row per event.
 * Messages and responses are arrows, and faults are bands on the lanes that they hit. If a nearest passing
 * run is known, the diagram forks where the two diverge and shows them side by side.
 */
import type { Detail, DiagramRow, LamportDiagram, PassingRunDiagram } from '../../../src/index.ts';
import { clip, durationText, momentText } from '../format.ts';

const TEXT_CHARS_MAX = 300;
const LANE_WIDTH = 36;
const MIDDLE = 11;
/** Taller than any row; the excess is clipped. */
const HIGH = 400;

type Side = 'past' | 'fails' | 'passes';

/** Rows that are drawn side by side: simultaneous events of both runs, or an event of one. */
interface Slot {
  readonly fails: DiagramRow | null;
  readonly passes: DiagramRow | null;
}

/** The context of the partial `lamport`, which may appear several times on a page. */
export function lamportView(diagram: LamportDiagram, passing: PassingRunDiagram | null = null) {
  const others = passing?.rows ?? [];
  const lanes = [...new Set([...clientsOf(diagram.rows), ...clientsOf(others), ...diagram.lanes])];
  const past = diagram.rows.filter(({ atMs }) => passing === null || atMs < passing.partsMs);
  const future = diagram.rows.slice(past.length);
  const common = new Column(lanes, 'past');
  const pastRows = past.map((row) => ({ ...common.row(row), detail: detailOf(row), isOther: false }));
  if (passing === null) return { heads: headsOf(lanes), rows: pastRows, fork: null };
  const [fails, passes] = [new Column(lanes, 'fails', common), new Column(lanes, 'passes', common)];
  const [wrong, right] = [differingResults(future, others), differingResults(others, future)];
  const rows = slotsOf(future, others).flatMap((slot) => {
    const detail = detailOf((slot.fails ?? slot.passes)!);
    return [
      { ...fails.row(slot.fails), detail, isOther: wrong.has(slot.fails) },
      { ...passes.row(slot.passes), detail, isOther: right.has(slot.passes) },
    ];
  });
  return { heads: headsOf(lanes), rows: pastRows, fork: { at: momentText(passing.partsMs), rows } };
}

function detailOf({ detail = 'outline' }: DiagramRow): Detail {
  return detail;
}

function clientsOf(rows: readonly DiagramRow[]): string[] {
  return rows.filter(({ kind }) => kind === 'operation').flatMap(({ lanes }) => lanes);
}

/** As much as fits above a lane. */
const NOUN_LENGTH_MAX = 6;

function headsOf(lanes: readonly string[]) {
  return {
    width: LANE_WIDTH * lanes.length,
    names: lanes.map((lane, i) => {
      const [, noun = '', number = lane] = /^(.+)[ -](\d+)$/.exec(lane.replace(/^process /, 'proc. ')) ?? [];
      return {
        x: middleOf(i),
        noun: noun.length > NOUN_LENGTH_MAX ? `${noun.slice(0, NOUN_LENGTH_MAX - 1)}.` : noun,
        number,
      };
    }),
  };
}

function middleOf(lane: number): number {
  return LANE_WIDTH * (lane + 0.5);
}

/** Merges both runs in time order; simultaneous rows share a slot. */
function slotsOf(failing: readonly DiagramRow[], passing: readonly DiagramRow[]): Slot[] {
  const slots: Slot[] = [];
  let [i, j] = [0, 0];
  while (i < failing.length || j < passing.length) {
    const fails = failing[i] ?? null;
    const passes = passing[j] ?? null;
    const isSame = fails !== null && passes !== null && isBeside(fails, passes);
    const isFirst = passes === null || (fails !== null && fails.atMs <= passes.atMs);
    if (isSame || isFirst) i++;
    if (isSame || !isFirst) j++;
    slots.push({ fails: isSame || isFirst ? fails : null, passes: isSame || !isFirst ? passes : null });
  }
  return slots;
}

/** Rows in one slot must appear and disappear together when the reader zooms. */
function isBeside(one: DiagramRow, other: DiagramRow): boolean {
  return momentText(one.atMs) === momentText(other.atMs) && detailOf(one) === detailOf(other);
}

/** Results that differ from the corresponding result of the other run, or that it lacks. */
function differingResults(
  rows: readonly DiagramRow[],
  others: readonly DiagramRow[],
): Set<DiagramRow | null> {
  const resultsOf = (all: readonly DiagramRow[], lane: string) =>
    all.filter(({ kind, lanes }) => kind === 'result' && lanes[0] === lane);
  const results = rows.filter(({ kind }) => kind === 'result');
  return new Set(
    results.filter((row) => {
      const [lane = ''] = row.lanes;
      return resultsOf(others, lane)[resultsOf(rows, lane).indexOf(row)]?.text !== row.text;
    }),
  );
}

/** States that last across rows, and are drawn along their lanes. */
const SPANS = ['hit', 'down', 'busy', 'witness'] as const;
type Spans = Readonly<Record<(typeof SPANS)[number], readonly string[]>>;

/** The rows of one run, from top to bottom. Tracks the open spans. */
class Column {
  readonly #lanes: readonly string[];
  readonly #side: Side;
  #on: Spans;

  constructor(lanes: readonly string[], side: Side, past?: Column) {
    this.#lanes = lanes;
    this.#side = side;
    this.#on = past === undefined ? { hit: [], down: [], busy: [], witness: [] } : past.#on;
    // The passing run has no anomaly.
    if (side === 'passes') this.#on = { ...this.#on, witness: [] };
  }

  /** Null for an event of the other run. */
  row(row: DiagramRow | null) {
    const before = this.#on;
    if (row !== null) this.#on = after(before, row);
    const { kind, lanes = [], isWitness = false } = row ?? {};
    const xs = lanes.map((lane) => middleOf(this.#lanes.indexOf(lane)));
    const strokes = [
      { name: 'lane', path: this.#path(this.#lanes, this.#lanes) },
      ...SPANS.map((name) => ({ name, path: this.#path(before[name], this.#on[name]) })),
      ...(row === null ? [] : [markerOf(row, xs), ...this.#response(row)]),
    ];
    return {
      side: this.#side,
      kind: kind ?? 'nothing',
      at: row === null ? '' : momentText(row.atMs),
      where: lanes.join(kind === 'message' ? ' → ' : ' '),
      text: clip(row?.text ?? '', TEXT_CHARS_MAX),
      note: row === null ? null : noteOf(row),
      // For page/lamport.js, which slants each arrow down to its arrival.
      atMs: row?.atMs ?? null,
      flight:
        row?.kind === 'message' && row.arrivesMs !== undefined ? `${xs[0]} ${xs[1]} ${row.arrivesMs}` : null,
      tag: isWitness && kind === 'result' ? 'anomaly' : row?.isStopped ? 'stopped' : null,
      width: LANE_WIDTH * this.#lanes.length,
      strokes: strokes.filter(({ path }) => path !== ''),
    };
  }

  /** An arrow from the serving node to the client. An indeterminate operation may have had no response. */
  #response({ kind, lanes, node, isIndeterminate }: DiagramRow) {
    if (kind !== 'result' || node === undefined || !this.#lanes.includes(node) || isIndeterminate) return [];
    const [from, to] = [node, lanes[0]!].map((lane) => middleOf(this.#lanes.indexOf(lane)));
    return [{ name: 'arrow response', path: arrowPath(from!, to!) }];
  }

  /** Vertical lines through the upper half of a row on the lanes `above`, and the lower half on `below`. */
  #path(above: readonly string[], below: readonly string[]): string {
    const along = (lane: string, i: number) => {
      const [from, to] = [above.includes(lane) ? 0 : MIDDLE, below.includes(lane) ? HIGH : MIDDLE];
      return from === to ? '' : `M${middleOf(i)} ${from}V${to}`;
    };
    return this.#lanes.map(along).join('');
  }
}

function noteOf({ node, arrivesMs, atMs }: DiagramRow): string | null {
  if (arrivesMs !== undefined) return `arrives after ${durationText(arrivesMs - atMs)}`;
  return node === undefined ? null : `node ${node}`;
}

function after(before: Spans, { kind, lanes, isWitness, hit = [], down = [] }: DiagramRow): Spans {
  const others = (all: readonly string[]) =>
    kind === 'result' ? all.filter((each) => each !== lanes[0]) : all;
  const started = kind === 'operation' ? lanes : [];
  const busy = [...others(before.busy), ...started];
  return { hit, down, busy, witness: [...others(before.witness), ...(isWitness ? started : [])] };
}

/** Kinds differ in shape, not only in colour. */
function markerOf({ kind, isStopped }: DiagramRow, xs: readonly number[]) {
  const each = (shape: string) => ({
    name: 'sign',
    path: xs.map((x) => `M${x} ${MIDDLE}${shape}`).join(''),
  });
  switch (kind) {
    case 'message':
      return {
        name: isStopped ? 'arrow stopped' : 'arrow',
        path: arrowPath(xs[0]!, xs[1]!, isStopped),
      };
    case 'crash':
      return each(CROSS);
    case 'start':
      return each('m-5 -4h10l-5 8z');
    case 'sync':
      return each('m-4 -4h8v8h-8z');
    case 'fault':
      return each('m0 -6l6 6l-6 6l-6 -6z');
    case 'said':
      return each('m-4 0a4 4 0 0 0 8 0a4 4 0 0 0 -8 0');
    default:
      return { name: 'sign', path: '' };
  }
}

const CROSS = 'm-4 -4l8 8m0 -8l-8 8';

function arrowPath(from: number, to: number, isStopped = false): string {
  const back = to > from ? -7 : 7;
  if (isStopped) return `M${from} ${MIDDLE}H${to + 2 * back}${CROSS}`;
  return `M${from} ${MIDDLE}H${to + back}M${to} ${MIDDLE}l${back} -4v8z`;
}
