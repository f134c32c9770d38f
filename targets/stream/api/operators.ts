/** The standard operators: reduce, distinct, interval join and windows. */
import type { KeyContext, Operator, StreamEvent } from './job.ts';

/** Folds a key's events into one value, and emits it after each event. */
export function reduce<S>(first: S, next: (state: S, event: StreamEvent) => S): Operator<S> {
  return {
    onEvent(event, context) {
      const state = next(context.state ?? first, event);
      context.state = state;
      context.emit({ key: context.key, value: state, timeMs: event.timeMs });
    },
  };
}

/** Emits only the first event of each key. */
export function distinct(): Operator<boolean> {
  return {
    onEvent(event, context) {
      if (context.state === true) return;
      context.state = true;
      context.emit(event);
    },
  };
}

/**
 * An interval join of events with the same key that are at most `withinMs` apart. Emits each pair once, as
 * `[left, right]`.
 */
export function join(isLeft: (value: unknown) => boolean, withinMs: number): Operator<JoinState> {
  return {
    onEvent(event, context) {
      const isFromLeft = isLeft(event.value);
      const { left, right } = context.state ?? { left: [], right: [] };
      const others = isFromLeft ? right : left;
      for (const [timeMs, value] of others)
        if (Math.abs(timeMs - event.timeMs) <= withinMs) {
          const pair = isFromLeft ? [event.value, value] : [value, event.value];
          context.emit({ key: context.key, value: pair, timeMs: Math.max(timeMs, event.timeMs) });
        }
      const current: Timed = [event.timeMs, event.value];
      context.state = isFromLeft ? { left: [...left, current], right } : { left, right: [...right, current] };
      context.at(event.timeMs + withinMs + 1);
    },
    onTimer(_timeMs, context) {
      const { left, right } = context.state ?? { left: [], right: [] };
      const isNeeded = ([timeMs]: Timed) => timeMs + withinMs >= context.watermarkMs;
      const next = { left: left.filter(isNeeded), right: right.filter(isNeeded) };
      context.state = next.left.length + next.right.length === 0 ? undefined : next;
    },
  };
}

type Timed = readonly [timeMs: number, value: unknown];

interface JoinState {
  readonly left: readonly Timed[];
  readonly right: readonly Timed[];
}

/** A window assigner: returns the windows that contain an event time. */
export type Windows = (timeMs: number) => readonly Window[];

/** The interval [fromMs, toMs). */
export interface Window {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Adjacent windows of a fixed size. */
export function tumbling(sizeMs: number): Windows {
  return (timeMs) => {
    const fromMs = Math.floor(timeMs / sizeMs) * sizeMs;
    return [{ fromMs, toMs: fromMs + sizeMs }];
  };
}

/** Windows of a fixed size that start every `slideMs`. */
export function sliding(sizeMs: number, slideMs: number): Windows {
  return (timeMs) => {
    const windows: Window[] = [];
    const last = Math.floor(timeMs / slideMs) * slideMs;
    for (let fromMs = last; fromMs > timeMs - sizeMs; fromMs -= slideMs)
      windows.push({ fromMs, toMs: fromMs + sizeMs });
    return windows;
  };
}

interface OpenWindow<A> extends Window {
  readonly value: A;
}

/** Aggregates the events of a window. */
export interface Fold<A> {
  readonly first: A;
  next(value: A, event: StreamEvent): A;
}

/**
 * Emits `{ fromMs, toMs, value }` for each window of a key when the watermark passes its end. Late events go
 * to `onLate`, which drops them by default.
 */
export function windowed<A>(
  windows: Windows,
  { first, next }: Fold<A>,
  onLate: Operator['onEvent'] = () => {},
): Operator<readonly OpenWindow<A>[]> {
  return {
    onEvent(event, context) {
      const open = [...(context.state ?? [])];
      for (const window of windows(event.timeMs)) {
        if (window.toMs <= context.watermarkMs) {
          onLate(event, context);
          continue;
        }
        const at = open.findIndex(({ fromMs }) => fromMs === window.fromMs);
        if (at < 0) open.push({ ...window, value: next(first, event) });
        else open[at] = { ...window, value: next(open[at]!.value, event) };
        context.at(window.toMs);
      }
      context.state = open.length === 0 ? undefined : open;
    },
    onTimer: (timeMs, context) => close(context, (window) => window.toMs === timeMs),
  };
}

/** Session windows, which end after a gap of `gapMs`. An event that bridges two sessions merges them. */
export function session<A>(
  gapMs: number,
  { first, merge, next }: Fold<A> & { merge(a: A, b: A): A },
): Operator<readonly OpenWindow<A>[]> {
  return {
    onEvent(event, context) {
      if (event.timeMs + gapMs <= context.watermarkMs) return;
      let current: OpenWindow<A> = {
        fromMs: event.timeMs,
        toMs: event.timeMs + gapMs,
        value: next(first, event),
      };
      const others: OpenWindow<A>[] = [];
      for (const window of context.state ?? []) {
        if (window.toMs < current.fromMs || window.fromMs > current.toMs) others.push(window);
        else
          current = {
            fromMs: Math.min(window.fromMs, current.fromMs),
            toMs: Math.max(window.toMs, current.toMs),
            value: merge(window.value, current.value),
          };
      }
      context.state = [...others, current];
      context.at(current.toMs);
    },
    onTimer: (timeMs, context) => close(context, (window) => window.toMs <= timeMs),
  };
}

function close<A>(
  context: KeyContext<readonly OpenWindow<A>[]>,
  hasEnded: (window: OpenWindow<A>) => boolean,
): void {
  const all = context.state ?? [];
  const ended = all.filter(hasEnded);
  if (ended.length === 0) return;
  for (const window of ended.toSorted((a, b) => a.fromMs - b.fromMs))
    context.emit({ key: context.key, value: window, timeMs: window.toMs });
  const open = all.filter((window) => !hasEnded(window));
  context.state = open.length === 0 ? undefined : open;
}
