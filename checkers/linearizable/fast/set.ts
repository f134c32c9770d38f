/**
 * Linearizability of a set in which no element is added twice, checked per element (Lee and Mathur, OOPSLA
 * 2025, on sets; extended here to indeterminate removes). An element is added once and removed at most once.
 * The calls that found it bound its lifetime: it was added before the first of them returned and removed
 * after the last of them was invoked, so it was certainly present in between. Every call that missed it needs
 * a moment outside that interval. Linear.
 *
 * An indeterminate add took effect if the element was found or removed; otherwise it is dropped. If an
 * indeterminate remove is needed, the one invoked first is the least constrained.
 */
import { type Call, isMandatory } from '../calls.ts';
import { ValueCodes } from '../value-codes.ts';
import { ABSENT, type Decision, illegal, LEGAL } from './decision.ts';
import { isIdle, type Timeline } from './timeline.ts';

/** Positions of the calls on one element; `ABSENT` if there is no such call. */
interface Element {
  add: number;
  remove: number;
  /** The earliest-invoked indeterminate remove. */
  openRemove: number;
  /** Among the calls that found the element: the first to return and the last invoked. */
  firstFind: number;
  lastFind: number;
  /** A second remove that found the element. */
  secondRemove: number;
  /** Added more than once, so this procedure cannot decide. */
  isAmbiguous: boolean;
  readonly misses: number[];
}

interface Elements {
  readonly elements: readonly Element[];
  /** The element of each call; `ABSENT` for an irrelevant call. */
  readonly of: Int32Array;
}

export function checkSet(timeline: Timeline): Decision | undefined {
  const all = elementsOf(timeline);
  if (all === undefined || all.elements.some(({ isAmbiguous }) => isAmbiguous)) return undefined;
  const checker = new ElementChecker(timeline);
  for (const element of all.elements) {
    const decision = checker.check(element);
    if (!decision.legal) return decision;
  }
  return LEGAL;
}

/** The calls on elements that are illegal or need the search. Undefined if the search needs all calls. */
export function openCallsOfSet(timeline: Timeline): readonly Call[] | undefined {
  const all = elementsOf(timeline);
  if (all === undefined) return undefined;
  const checker = new ElementChecker(timeline);
  const isOpen = all.elements.map((element) => element.isAmbiguous || !checker.check(element).legal);
  return timeline.calls.filter((_, i) => isOpen[all.of[i]!]);
}

/** Undefined if the set is not initially empty or a call is unsupported. */
function elementsOf(timeline: Timeline): Elements | undefined {
  const { semantics, calls } = timeline;
  const { init } = semantics.model;
  // A single-element part of a set has two states: present and absent.
  const isEmpty = init === false || (Array.isArray(init) && init.length === 0);
  if (!isEmpty) return undefined;
  const codes = new ValueCodes();
  const elements: Element[] = [];
  const of = new Int32Array(calls.length).fill(ABSENT);
  for (let i = 0; i < calls.length; i++) {
    if (isIdle(timeline, i)) continue;
    const role = semantics.roleOf(calls[i]!.cls);
    if (role === null || !('value' in role)) return undefined;
    const code = codes.code(role.value);
    while (elements.length <= code) elements.push(newElement());
    note(timeline, elements[code]!, { does: role.does, position: i });
    of[i] = code;
  }
  return { elements, of };
}

function newElement(): Element {
  return {
    add: ABSENT,
    remove: ABSENT,
    openRemove: ABSENT,
    firstFind: ABSENT,
    lastFind: ABSENT,
    secondRemove: ABSENT,
    isAmbiguous: false,
    misses: [],
  };
}

type Act = 'insert' | 'remove' | 'find' | 'miss';

function note(
  timeline: Timeline,
  element: Element,
  { does, position }: { readonly does: Act; readonly position: number },
): void {
  if (does === 'insert') {
    element.isAmbiguous = element.add !== ABSENT;
    element.add = position;
  } else if (does === 'miss') element.misses.push(position);
  else if (does === 'find') noteFound(timeline, element, position);
  else if (!isMandatory(timeline.calls[position]!)) {
    if (element.openRemove === ABSENT) element.openRemove = position;
  } else {
    if (element.remove === ABSENT) element.remove = position;
    else if (element.secondRemove === ABSENT) element.secondRemove = position;
    noteFound(timeline, element, position);
  }
}

function noteFound({ begins, returns }: Timeline, element: Element, position: number): void {
  const { firstFind, lastFind } = element;
  if (firstFind === ABSENT || returns[position]! < returns[firstFind]!) element.firstFind = position;
  if (lastFind === ABSENT || begins[position]! > begins[lastFind]!) element.lastFind = position;
}

class ElementChecker {
  readonly #timeline: Timeline;

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
  }

  check(element: Element): Decision {
    const { begins, returns } = this.#timeline;
    const { add, remove, firstFind, lastFind, secondRemove } = element;
    if (add === ABSENT) return firstFind === ABSENT ? LEGAL : illegal([firstFind]);
    if (secondRemove !== ABSENT) return illegal([add, remove, secondRemove]);
    if (firstFind !== ABSENT) {
      if (begins[add]! > returns[firstFind]!) return illegal([add, firstFind]);
      if (remove !== ABSENT && returns[remove]! < begins[lastFind]!) return illegal([add, remove, lastFind]);
    }
    return this.#checkMisses(element);
  }

  #checkMisses(element: Element): Decision {
    const { calls, begins, returns, end } = this.#timeline;
    const { add, remove, openRemove, firstFind, lastFind, misses } = element;
    if (firstFind === ABSENT && !isMandatory(calls[add]!)) return LEGAL;
    const came = firstFind !== ABSENT && returns[firstFind]! < returns[add]! ? firstFind : add;
    const stayed = lastFind !== ABSENT && begins[lastFind]! > begins[add]! ? lastFind : add;
    const left = remove === ABSENT ? openRemove : remove;
    const wentAt = left === ABSENT ? end : Math.max(begins[stayed]!, begins[left]!);
    const wrong = misses.find((miss) => begins[miss]! >= returns[came]! && returns[miss]! <= wentAt);
    if (wrong === undefined) return LEGAL;
    return illegal([add, came, wrong, left, left === ABSENT ? ABSENT : stayed]);
  }
}
