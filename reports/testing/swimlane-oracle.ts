/** Reads swimlanes as a person would, from captions and coordinates, and checks them against the history. */
import { expect } from 'vitest';
import type { Box, Drawing } from '../html/swimlanes/layout.ts';
import type { Witness } from '../html/views/witness.ts';
import { count, parsed, type Subject, somePair } from './claims/claim.ts';
import { effectsOf, replicaValue } from './picture-oracles.ts';
import { isTime, type PlainOp, serversOf } from './plain-ops.ts';
import { isRuledOut } from './red-oracle.ts';
import { findableValues } from './register-oracle.ts';
import { expectTrueSummary } from './summary-oracle.ts';
import { namesVictims } from './victims-oracle.ts';

interface Drawn {
  readonly box: Box;
  readonly lane: string;
  readonly op: PlainOp;
}

/** Merged faults began and ended in the same millisecond. */
const ROUNDING_S = 0.001;

const endOf = ({ bar }: Box) => bar.x + bar.width;
const remarkOf = ({ note }: Box): string => note.replace(/^op \d+(, |$)/, '');
const boxesOf = ({ lanes }: Drawing) => lanes.flatMap(({ boxes }) => boxes);

function check(holds: boolean, statement: string): void {
  if (!holds) throw new Error(`the picture is wrong: ${statement}`);
}

export function expectTrueSwimlanes(witness: Witness, subject: Subject): void {
  for (const drawing of witness.swimlanes?.drawings ?? []) {
    const drawn = drawing.lanes.flatMap(({ name, boxes }) =>
      boxes.flatMap((box) => (box.op === null ? [] : [{ box, lane: name, op: subject.ops.at(box.op) }])),
    );
    const omitted = Number(
      /omits ([\d,]+) other op/.exec(witness.swimlanes!.notes.join())?.[1]?.replace(',', '') ?? 0,
    );
    const missing = subject.named.filter((op) => drawn.every((each) => each.op !== op));
    check(missing.length <= omitted, 'it leaves out operations without saying so');
    for (const each of drawn) checkOperation(each, subject);
    checkOrder(drawn, drawing);
    checkFaults(drawn, drawing, subject);
    checkLinearization(drawn, drawing, witness);
    checkLegible(drawing);
  }
}

function checkOperation({ box, lane, op }: Drawn, subject: Subject): void {
  const { text, tone, kind } = box;
  check(box.note.split(', ').includes(`op ${op.index}`), `${text} lacks its index`);
  const note = remarkOf(box);
  check(
    serversOf(op).some((name) => name === lane || (lane.endsWith('…') && name.startsWith(lane.slice(0, -1)))),
    `${text} is not of ${lane}`,
  );
  const stated = /outcome unknown/.test(note) ? 'info' : /(^|, )failed/.test(note) ? 'fail' : 'ok';
  check(kind === op.outcome && stated === op.outcome, `${text} has another outcome`);
  check((/^(?:T\d+, )?process ([^,]+)/.exec(note)?.[1] ?? `${op.process}`) === `${op.process}`, note);
  const element = checkCaption(text, op);
  if (tone === 'wrong') check(isRuledOut({ op, element, note }, subject), `nothing rules out "${text}"`);
  checkExpectation(note, op, subject);
}

function checkExpectation(note: string, op: PlainOp, { onKey }: Subject): void {
  const stated = /^impossible: expected (.*)$/.exec(note)?.[1]?.split(/, | or /);
  const values = stated && findableValues(op, onKey)?.map((value) => JSON.stringify(value));
  if (values !== undefined)
    check(values.sort().join() === stated!.sort().join(), `"${note}", but ${values.join(', ')} are possible`);
}

/** Returns the element or request that the caption is about. */
export function checkCaption(text: string, op: PlainOp): unknown {
  const presence = /^\w+ → (has|lacks) (?:(\d+) copies of )?(.*)$/.exec(text);
  const effects = /^read → (no|\d+) effects? of #?(.*)$/.exec(text);
  const tokens = /^read → token (\S+) after token (\S+)$/.exec(text)?.slice(1).map(Number);
  if (presence !== null) {
    const copies = presence[1] === 'has' ? Number(presence[2] ?? 1) : 0;
    check(count(replicaValue(op), parsed(presence[3]!)) === copies, text);
    return parsed(presence[3]!);
  }
  if (effects !== null) {
    check(count(effectsOf(op.output), parsed(effects[2]!)) === (Number(effects[1]) || 0), text);
    return parsed(effects[2]!);
  }
  if (/^read → \S+( before \S+)+$/.test(text)) {
    const order = text.slice('read → '.length).split(' before ').map(parsed);
    expect([replicaValue(op)].flat().filter((item) => count(order, item) > 0)).toEqual(order);
  } else if (tokens === undefined) expectTrueSummary(text, op);
  else {
    const [stale, newer] = tokens as [number, number];
    const all = (op.output as { token?: number }[]).map(({ token }) => token);
    check(stale < newer && all.includes(newer) && all.indexOf(newer) < all.lastIndexOf(stale), text);
  }
  return undefined;
}

/** Where each invocation and completion is drawn. */
function eventsOf(drawn: readonly Drawn[]) {
  return drawn.flatMap(({ box, op }) => [
    { x: box.bar.x, index: op.index, atS: op.fromS },
    ...(op.toS === undefined ? [] : [{ x: endOf(box), index: op.end, atS: op.toS }]),
  ]);
}

/** Whether a time belongs at this position, given the events around it. */
function isInPlace(x: number, atS: number, drawn: readonly Drawn[]): boolean {
  return eventsOf(drawn).every(
    (event) =>
      (event.x > x || event.atS <= atS + ROUNDING_S) && (event.x < x || event.atS >= atS - ROUNDING_S),
  );
}

function checkOrder(drawn: readonly Drawn[], { ticks }: Drawing): void {
  check(!somePair(eventsOf(drawn), (a, b) => a.index < b.index && a.x >= b.x), 'events are out of order');
  for (const { x, text } of ticks)
    check(isInPlace(x, Number.parseFloat(text), drawn), `${text} is misplaced`);
}

function checkFaults(drawn: readonly Drawn[], drawing: Drawing, { faults }: Subject): void {
  const shown = boxesOf(drawing)
    .filter(({ kind }) => kind === 'fault')
    .map((box) => {
      const [, nemesis, of, time, idle] =
        /^(\S+)(?: fault| failure)?(?: o[fn] (.*))? at ([\d.]+) s( \(no proven effect\))?$/.exec(box.text)!;
      const matching = faults.filter(
        (fault) =>
          fault.nemesis === nemesis &&
          isTime(time!, fault.atMs / 1000) &&
          (fault.effectCount === 0) === (idle !== undefined) &&
          isInPlace(box.bar.x, fault.atMs / 1000, drawn) &&
          (fault.untilMs === fault.atMs || isInPlace(endOf(box), (fault.untilMs ?? Infinity) / 1000, drawn)),
      );
      const exact = matching.find((fault) => namesVictims(of ?? '', fault));
      const ends = exact?.links?.flat() ?? [];
      const isBridge = ends.length > 0 && !ends.some((node) => exact!.nodes.includes(node));
      const nodes = isBridge ? ends : matching.flatMap((fault) => fault.nodes);
      // Simultaneous faults share one bar, which names the nodes of all of them.
      const named = of?.replace(/ and \d+ more$/, '').split(', ') ?? [];
      const isMerged = matching.length > 0 && named.every((node) => nodes.includes(node));
      check(exact !== undefined || isMerged, box.text);
      return { bar: box.bar, nodes };
    });
  for (const { name, shades } of drawing.lanes)
    for (const { x, width } of shades)
      check(
        shown.some(({ bar, nodes }) => bar.x === x && bar.width === width && nodes.includes(name)),
        `${name} had no such fault`,
      );
}

/** The points and states must be those of the table, whose oracle replays them on the model. */
function checkLinearization(
  drawn: readonly Drawn[],
  drawing: Drawing,
  { pictures, swimlanes }: Witness,
): void {
  const table = pictures.find(({ title }) => title.startsWith('Longest valid linearization'));
  const points = drawn
    .filter(({ box }) => box.point !== null)
    .sort((a, b) => a.box.point!.x - b.box.point!.x);
  const rows = table?.rows.slice(-points.length) ?? [];
  expect(points.map(({ op }) => String(op.index))).toEqual(rows.map(([index]) => index!.text));
  const isRelaxed = swimlanes!.notes.join().includes('take effect late');
  for (const [i, { box, op }] of points.entries()) {
    const { x, isImpossible } = box.point!;
    check(isImpossible === (i === points.length - 1), 'only the last point is impossible');
    check(
      x > box.bar.x && (x < endOf(box) || op.outcome === 'info' || isRelaxed),
      `${box.text} misses its point`,
    );
    const state = boxesOf(drawing).find(
      (each) => each.kind === 'state' && each.bar.x <= x && x < endOf(each),
    );
    // A picture that names the expected values must not show the states of the witness beside them.
    if (/^impossible: (not an )?expected/.test(remarkOf(box))) {
      check(points.length === 1 && state === undefined, 'it shows states beside the expected values');
      continue;
    }
    check(
      (isImpossible ? remarkOf(box) : state!.tooltip).startsWith(rows[i]![2]!.text),
      `the state after ${box.text}`,
    );
  }
}

function checkLegible(drawing: Drawing): void {
  const areas = boxesOf(drawing).map(({ area }) => area);
  check(
    areas.every(({ x, width }) => x >= 0 && x + width <= drawing.width),
    'a caption is cut off',
  );
  const overlap = somePair(
    areas,
    (a, b) => a.x <= b.x && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height,
  );
  check(!overlap, 'captions overlap');
}
