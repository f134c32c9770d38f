/**
 * Computes the coordinates of swimlanes for a screen of a given width. Each span is a bar below its caption,
 * and a lane grows by a row wherever two captions would overlap.
 */
import { clip } from '../format.ts';
import type { Tone } from '../picture.ts';
import { Axis, type Moment, type Tick } from './axis.ts';

export interface Span {
  /** The kind of an operation is its outcome. */
  readonly kind: 'fault' | 'state' | 'ok' | 'fail' | 'info';
  readonly op: number | null;
  readonly text: string;
  readonly note: string;
  readonly tooltip: string;
  readonly tone: Tone;
  readonly from: Moment;
  readonly until: Moment;
  /** The linearization point of an operation. */
  readonly point?: Moment | undefined;
}

export interface Lane {
  readonly name: string;
  readonly spans: readonly Span[];
  /** The faults on the lane's node, which shade the lane. */
  readonly faults: readonly Span[];
}

export interface Screen {
  readonly name: 'desktop' | 'phone';
  readonly widthPx: number;
}

interface Line {
  readonly text: string;
  readonly style: 'caption' | 'remark';
}

interface Extent {
  readonly x: number;
  readonly width: number;
}

interface Rectangle extends Extent {
  readonly y: number;
  readonly height: number;
}

export interface Box extends Omit<Span, 'from' | 'until' | 'point'> {
  readonly bar: Rectangle;
  /** The area of the bar and its caption. */
  readonly area: Rectangle;
  /** The caption is no wider than the bar, so the two are drawn as one box. */
  readonly isFilled: boolean;
  readonly lines: readonly (Line & { readonly x: number; readonly y: number })[];
  readonly point: { readonly x: number; readonly y: number; readonly isImpossible: boolean } | null;
}

export interface DrawnLane {
  readonly name: string;
  readonly nameY: number;
  readonly bottom: number;
  readonly boxes: readonly Box[];
  readonly shades: readonly Rectangle[];
}

export interface Drawing {
  readonly screen: Screen['name'];
  readonly width: number;
  readonly height: number;
  readonly axisY: number;
  readonly lanes: readonly DrawnLane[];
  readonly ticks: readonly Tick[];
}

/** The width of a character in the fonts of `swimlanes.css`. */
const CHAR_PX = { caption: 7.85, remark: 6.6 } as const;
const LINE_CHARS_MAX = { caption: 40, remark: 49 } as const;
const LINES_MAX = 2;
const NAME_CHARS_MAX = 16;
const LINE_PX = 15;
const BAR_PX = 4;
const PADDING_PX = 5;
const AXIS_PX = 20;

export function layOut(lanes: readonly Lane[], screen: Screen): Drawing {
  const names = lanes.map(({ name }) => clip(name, NAME_CHARS_MAX));
  // A phone has no room for a column of names, so each name stands above its lane.
  const isPhone = screen.name === 'phone';
  const leftPx = isPhone ? 1 : (Math.max(...names.map(({ length }) => length)) + 2) * CHAR_PX.caption;
  const spans = lanes.flatMap((lane) => lane.spans);
  const [faults, others] = [spans.filter(isFault), spans.filter((span) => !isFault(span))];
  const moments = [
    ...others.map(({ until }) => until),
    ...spans.map(({ from }) => from),
    ...faults.map(({ until }) => until),
    ...others.flatMap(({ point }) => point ?? []),
  ];
  const demands = others.map((span) => ({ ...span, widthPx: widthOf(linesOf(span)) + PADDING_PX }));
  const axis = new Axis(moments, demands, leftPx, screen.widthPx);
  let bottom = 0;
  const drawn = lanes.map((lane, i): DrawnLane => {
    const top = bottom;
    const boxes = stack(lane.spans, { axis, screen, top: top + PADDING_PX + (isPhone ? LINE_PX : 0) });
    bottom = Math.max(...boxes.map(({ area }) => area.y + area.height)) + PADDING_PX;
    const shades = lane.faults.map((fault) => ({ ...extentOf(fault, axis), y: top, height: bottom - top }));
    return {
      name: names[i]!,
      nameY: isPhone ? top + LINE_PX : (top + bottom) / 2 + BAR_PX,
      bottom,
      boxes,
      shades,
    };
  });
  const size = { width: screen.widthPx, height: bottom + AXIS_PX };
  return { screen: screen.name, ...size, axisY: bottom, lanes: drawn, ticks: axis.ticks(moments) };
}

interface Canvas {
  readonly axis: Axis;
  readonly screen: Screen;
  readonly top: number;
}

/** Puts each span into the first row that has room for its bar and its caption. */
function stack(spans: readonly Span[], canvas: Canvas): Box[] {
  const boxes: Box[] = [];
  const lineCount = Math.max(...spans.map((span) => linesOf(span).length));
  for (const span of spans) {
    let box = boxOf(span, lineCount, canvas);
    while (boxes.some(({ area }) => collide(area, box.area)))
      box = boxOf(span, lineCount, { ...canvas, top: box.area.y + box.area.height + BAR_PX });
    boxes.push(box);
  }
  return boxes;
}

function collide(a: Rectangle, b: Rectangle): boolean {
  return a.y === b.y && a.x < b.x + b.width && b.x < a.x + a.width;
}

function boxOf(span: Span, lineCount: number, { axis, screen, top }: Canvas): Box {
  const lines = linesOf(span);
  const captionPx = widthOf(lines);
  const bar = { ...extentOf(span, axis), y: top + lineCount * LINE_PX + PADDING_PX, height: BAR_PX };
  const x = Math.min(bar.x, screen.widthPx - captionPx);
  const width = Math.max(captionPx, bar.x + bar.width - x);
  const textY = top + (lineCount - lines.length + 1) * LINE_PX - 1;
  const { point, tone } = span;
  return {
    ...span,
    bar,
    area: { x, width, y: top, height: bar.y + BAR_PX - top },
    isFilled: captionPx <= bar.width + PADDING_PX,
    lines: lines.map((line, i) => ({ ...line, x: x + PADDING_PX, y: textY + i * LINE_PX })),
    point: point ? { x: axis.x(point), y: bar.y + BAR_PX / 2, isImpossible: tone === 'wrong' } : null,
  };
}

function extentOf({ from, until }: Span, axis: Axis): Extent {
  // A fault that has no duration must still be visible.
  return { x: axis.x(from), width: axis.x(until) - axis.x(from) || BAR_PX };
}

function isFault({ kind }: Span): boolean {
  return kind === 'fault';
}

function linesOf(span: Span): Line[] {
  return [...wrap(span.text, isFault(span) ? 'remark' : 'caption'), ...wrap(span.note, 'remark')];
}

/** Breaks at a space or after a comma where possible. The tooltip has what does not fit. */
function wrap(text: string, style: Line['style'], linesMax: number = LINES_MAX): Line[] {
  const charsMax = LINE_CHARS_MAX[style];
  if (text === '') return [];
  if (text.length <= charsMax || linesMax === 1) return [{ text: clip(text, charsMax), style }];
  const end = Math.max(text.lastIndexOf(' ', charsMax), text.lastIndexOf(',', charsMax - 1)) + 1 || charsMax;
  return [{ text: text.slice(0, end).trimEnd(), style }, ...wrap(text.slice(end), style, linesMax - 1)];
}

function widthOf(lines: readonly Line[]): number {
  return (
    Math.ceil(Math.max(0, ...lines.map(({ text, style }) => text.length * CHAR_PX[style]))) + 2 * PADDING_PX
  );
}
