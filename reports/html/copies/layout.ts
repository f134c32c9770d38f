/**
 * Computes the coordinates of the copies picture. A label stands inside its bar, or else beside its bar or
 * symbol, and a lane grows by a row wherever two items would overlap.
 */
import { durationText } from '../format.ts';
import { Axis, END, type Moment } from '../swimlanes/axis.ts';
import { type Label, labelOf } from './label.ts';
import { type Item, itemText, type Lane, type Scene, type Transfer } from './scene.ts';

interface Extent {
  readonly left: number;
  readonly right: number;
}

/** An item with its horizontal position. `left` and `right` include a label that stands outside the bar. */
interface Placed extends Extent {
  readonly item: Item;
  readonly x: number;
  readonly width: number;
  readonly label: Label;
  readonly labelX: number;
  readonly isInside: boolean;
}

/** The page's column is this wide on a desktop. */
const WIDTH_PX = 1160;
/** A picture with more events than fit at this distance becomes wider, and scrolls. */
const EVENT_PX = 18;
const NAME_COLUMNS_MAX = 14;
/** A label takes under a third of the width, so it fits before, inside or after any bar. */
const LABEL_COLUMNS_MAX = 43;
const LINE_PX = 15;
const PADDING_PX = 4;
/** Keeps a label clear of a symbol, whose radius is 7. */
const INSET_PX = 11;
const BAR_MIN_PX = 4;
const TICKS_PX = 20;
/** A gap between two events always gets a label if it takes this share of the picture's time. */
const LONG_GAP_RATIO = 0.2;
const START: Moment = { order: -1, ms: null };

export function layOut(scene: Scene) {
  const times = eventTimes(scene);
  const lanes: Lane[] = [
    ...(scene.faults.length === 0 ? [] : [{ name: 'faults', items: scene.faults, faults: [] }]),
    ...scene.lanes,
    { name: 'elapsed', items: gapItems(times), faults: [] },
  ];
  const names = lanes.map(({ name }) => labelOf(name, NAME_COLUMNS_MAX));
  const namesWidth = Math.max(...names.map(({ width }) => width)) + INSET_PX;
  const width = Math.max(WIDTH_PX - namesWidth, times.length * EVENT_PX);
  // A period that begins before the first event, or ends after the last, reaches the edge of the picture.
  const momentOf = (ms: number | null): Moment =>
    ms === null || ms > times.at(-1)! ? END : ms < times[0]! ? START : { order: times.indexOf(ms), ms };
  const items = lanes.flatMap((lane) => lane.items);
  const demands = items
    .filter(({ track, isLabelOptional }) => track !== undefined && !isLabelOptional)
    .map(({ text, fromMs, untilMs }) => ({
      from: momentOf(fromMs),
      until: momentOf(untilMs),
      widthPx: labelOf(text, LABEL_COLUMNS_MAX).width + 3 * INSET_PX,
    }));
  const axis = new Axis([START, ...times.map(momentOf)], demands, INSET_PX, width - INSET_PX);
  const xOf = (ms: number | null): number => axis.x(momentOf(ms));
  const laneOf = (node: string): number => lanes.indexOf(scene.lanes.find(({ name }) => name === node)!);
  let bottom = 0;
  const drawn = lanes.map((lane, i) => {
    const arrows = scene.transfers
      .filter(({ from, to }) => (laneOf(from) - i) * (laneOf(to) - i) <= 0)
      .map(({ sentMs, receivedMs }) => ({ left: xOf(sentMs), right: xOf(receivedMs ?? sentMs) }));
    const placed = lane.items.map((item) => place(item, xOf, arrows, width));
    const top = bottom;
    bottom += PADDING_PX;
    const boxes = rowsOf(placed.filter(({ item, isInside }) => item.kind !== 'gap' || isInside)).flatMap(
      (row) => {
        const y = bottom;
        const height = Math.max(1, ...row.map(({ label }) => label.lines.length)) * LINE_PX + 3;
        bottom += height + 2;
        return row.map((each) => boxOf(each, y, height));
      },
    );
    const nameHeight = names[i]!.lines.length * LINE_PX;
    bottom = Math.max(bottom + 2, top + nameHeight + 2 * PADDING_PX);
    const shades = lane.faults.map((fault) => ({ ...barOf(fault, xOf), y: top, height: bottom - top }));
    return { top, bottom, boxes, shades, name: linesAt(names[i]!, 0, (top + bottom - nameHeight) / 2) };
  });
  // An arrow joins the copies in memory, and the arrow of a lost message ends at its symbol.
  const yOf = (node: string, transfer: Transfer): number => {
    const { boxes, top } = drawn[laneOf(node)]!;
    const box =
      boxes.find(({ item }) => item.transfer === transfer) ??
      boxes.find(({ item }) => item.kind === 'memory');
    return box?.middle ?? top + LINE_PX;
  };
  const arrows = scene.transfers.map((transfer) => {
    const { from, to, sentMs, receivedMs } = transfer;
    const [x1, y1, x2, y2] = [xOf(sentMs), yOf(from, transfer), xOf(receivedMs ?? sentMs), yOf(to, transfer)];
    const degrees = Math.round((Math.atan2(y2 - y1, x2 - x1) * 180) / Math.PI);
    return { x1, y1, x2, y2, degrees, isReceived: receivedMs !== null };
  });
  const rankOf = ({ kind, track }: Item): number => (kind === 'bad-read' ? 2 : Number(track === undefined));
  const preferred = items.toSorted((a, b) => rankOf(b) - rankOf(a)).map(({ fromMs }) => fromMs);
  const ticks = axis.ticks([...preferred, ...times].map(momentOf));
  return { namesWidth, width, height: bottom + TICKS_PX, axisY: bottom, lanes: drawn, arrows, ticks };
}

/** Every time that gets a position on the axis, in order. */
function eventTimes({ fromMs, untilMs, faults, lanes, transfers }: Scene): number[] {
  const items = [...faults, ...lanes.flatMap((lane) => lane.items)];
  const instants = [
    ...[fromMs, untilMs],
    ...items.filter(({ track }) => track === undefined).map((item) => item.fromMs),
    ...transfers.flatMap(({ sentMs, receivedMs }) => [sentMs, receivedMs ?? sentMs]),
  ];
  const [firstMs, lastMs] = [Math.min(...instants), Math.max(...instants)];
  const ends = items.flatMap((item) => [item.fromMs, item.untilMs ?? lastMs]);
  return [...new Set([...instants, ...ends.filter((ms) => ms > firstMs && ms < lastMs)])].sort(
    (a, b) => a - b,
  );
}

/** The time between neighbouring events, which shows that equal distances are not equal durations. */
function gapItems(times: readonly number[]): Item[] {
  return times.slice(1).map((untilMs, i): Item => {
    const fromMs = times[i]!;
    const isLabelOptional = untilMs - fromMs < LONG_GAP_RATIO * (times.at(-1)! - times[0]!);
    return {
      kind: 'gap',
      track: 'gap',
      text: durationText(untilMs - fromMs),
      fromMs,
      untilMs,
      isLabelOptional,
    };
  });
}

type Scale = (ms: number | null) => number;

function barOf({ fromMs, untilMs }: Lane['faults'][number], xOf: Scale): { x: number; width: number } {
  return { x: xOf(fromMs), width: Math.max(BAR_MIN_PX, xOf(untilMs) - xOf(fromMs)) };
}

function place(item: Item, xOf: Scale, arrows: readonly Extent[], rightPx: number): Placed {
  const { x, width } = item.track === undefined ? { x: xOf(item.fromMs), width: 0 } : barOf(item, xOf);
  const label = labelOf(item.text, LABEL_COLUMNS_MAX);
  const inset = item.kind === 'gap' ? PADDING_PX : INSET_PX;
  const fits = (labelX: number): boolean => labelX > x && labelX + label.width + inset <= x + width;
  // A bar gives up its ends, so that a symbol or the next bar can touch it in the same row.
  const end = Math.min(inset, width / 2);
  const own = { item, x, width, label, left: x + end, right: x + width - end, isInside: false };
  if (fits(x + inset)) {
    const starts = [x, ...arrows.map(({ right }) => right)].map((left) => left + inset).sort((a, b) => a - b);
    const isClear = (left: number): boolean =>
      !arrows.some((each) => overlap(each, { left, right: left + label.width }));
    const labelX = item.kind === 'gap' ? x + (width - label.width) / 2 : starts.filter(fits).find(isClear);
    if (labelX !== undefined || !item.isLabelOptional)
      return { ...own, labelX: labelX ?? x + inset, isInside: true };
  }
  if (item.isLabelOptional) return { ...own, label: { lines: [], width: 0 }, labelX: x };
  const room = label.width + 2 * INSET_PX;
  return x + width + room <= rightPx
    ? { ...own, labelX: x + width + INSET_PX, left: x - INSET_PX + 3, right: x + width + room }
    : { ...own, labelX: x - INSET_PX - label.width, left: x - room, right: x + width + INSET_PX - 3 };
}

function overlap(a: Extent, b: Extent): boolean {
  return a.left < b.right && b.left < a.right;
}

/** A bar joins a row of its track. A symbol takes the last row with room, so a loss follows what was lost. */
function rowsOf(placed: readonly Placed[]): Placed[][] {
  const rows: Placed[][] = [];
  for (const each of placed) {
    const { track } = each.item;
    const free = rows.filter((row) => !row.some((other) => overlap(each, other)));
    const row = track === undefined ? free.at(-1) : free.find(([first]) => first!.item.track === track);
    if (row === undefined) rows.push([each]);
    else row.push(each);
  }
  return rows;
}

function boxOf({ item, x, width, label, labelX, isInside }: Placed, y: number, height: number) {
  const lines = linesAt(label, labelX, y + (height - label.lines.length * LINE_PX) / 2);
  return { item, x, y, width, height, middle: y + height / 2, lines, isInside, tooltip: itemText(item) };
}

function linesAt({ lines }: Label, x: number, top: number) {
  return lines.map((line, i) => ({ ...line, x, y: top + (i + 1) * LINE_PX - 3.5 }));
}
