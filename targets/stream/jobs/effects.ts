/**
 * Jobs that output each submission once, however often it is retried: immediately, when its window closes, or
 * when both halves of a join have arrived.
 */
import type { Job, Operator, Source, StreamEvent } from '../api/job.ts';
import { distinct, join, session, sliding, tumbling, type Window, windowed } from '../api/operators.ts';

/** An input that only advances event time. */
export const TICK = -1;

export const WINDOW_MS = 200;
const SLIDE_MS = WINDOW_MS / 2;
export const SESSION_GAP_MS = 50;
const LATENESS_MS = 100;
export const ROOMS = 4;
export const HALVES_WITHIN_MS = 60_000;
/** An event this far beyond the watermarks, in every partition, closes all windows. */
export const ALL_ENDED_MS: number = 2 * LATENESS_MS + WINDOW_MS;

const first: Job = {
  name: 'effects',
  sources: [
    {
      topic: 'submissions',
      latenessMs: 0,
      read: (value) => {
        const [id, timeMs] = value as [number, number];
        return [{ key: String(id), value: id, timeMs }];
      },
    },
  ],
  stages: [distinct()],
};

/** Like `distinct`, but records the time of the first event. Migrated keys get 0. */
const firstTime: Operator<number> = {
  version: 2,
  migrate: () => 0,
  onEvent(event, context) {
    if (context.state !== undefined) return;
    context.state = event.timeMs;
    context.emit(event);
  },
};

export const effects: Job = { ...first, stages: [firstTime], before: first };

/** Deduplicates, and rekeys the events to a few keys so that they share windows. */
const firstOnly: Operator<boolean> = {
  onEvent({ key, timeMs, value }, context) {
    if (value === TICK || context.state === true) return;
    context.state = true;
    context.emit({ key: `room ${Number(key) % ROOMS}`, value, timeMs });
  },
};

/** Aggregates a window into the list of its submissions. */
const COLLECT = {
  first: [] as readonly unknown[],
  next: (ids: readonly unknown[], { value }: StreamEvent) => [...ids, value],
  merge: (a: readonly unknown[], b: readonly unknown[]) => [...a, ...b],
} as const;

export const windowedEffects: Job = {
  name: 'windowed-effects',
  sources: [{ ...first.sources[0]!, topic: 'timed-submissions', latenessMs: LATENESS_MS }],
  stages: [
    firstOnly,
    windowed(tumbling(WINDOW_MS), COLLECT, ({ timeMs, value }, context) =>
      context.emit({ key: context.key, value: { value: [value] }, timeMs }),
    ),
  ],
};

/** Like `firstOnly`, but moves a late event up to the watermark, so that no window drops it. */
const firstOnTime: Operator<boolean> = {
  onEvent: (event, context) =>
    firstOnly.onEvent({ ...event, timeMs: Math.max(event.timeMs, context.watermarkMs) }, context),
};

function windowJob(name: string, windows: Job['stages'][number]): Job {
  const source = { ...windowedEffects.sources[0]!, topic: `${name}-submissions` };
  return { name: `${name}-effects`, sources: [source], stages: [firstOnTime, windows] };
}

export const slidingEffects = windowJob('sliding', windowed(sliding(WINDOW_MS, SLIDE_MS), COLLECT));
export const sessionEffects = windowJob('session', session(SESSION_GAP_MS, COLLECT));

export interface Half {
  readonly id: number;
  readonly isLeft: boolean;
}

function halves(topic: string, isLeft: boolean): Source {
  return {
    topic,
    latenessMs: 0,
    read: (value) => {
      const [id, timeMs] = value as [number, number];
      return [{ key: `${topic} ${id}`, value: { id, isLeft } satisfies Half, timeMs }];
    },
  };
}

/** Deduplicates each half, and rekeys it by id so that the halves meet. */
const firstHalf: Operator<boolean> = {
  onEvent({ timeMs, value }, context) {
    if (context.state === true) return;
    context.state = true;
    context.emit({ key: String((value as Half).id), value, timeMs });
  },
};

export const joinedEffects: Job = {
  name: 'joined-effects',
  sources: [halves('left-halves', true), halves('right-halves', false)],
  stages: [firstHalf, join((value) => (value as Half).isLeft, HALVES_WITHIN_MS)],
};

/** The submissions that an output value represents. */
export function effectsIn({ name }: Job, value: unknown): readonly unknown[] {
  if (name === effects.name) return [value];
  if (name === joinedEffects.name) return [(value as readonly [Half, Half])[0].id];
  const { fromMs, value: ids } = value as Window & { readonly value: readonly unknown[] };
  if (name !== slidingEffects.name) return ids;
  // A submission is in two consecutive windows. It counts in the one that has its parity.
  return ids.filter((id) => (Number(id) + fromMs / SLIDE_MS) % 2 === 0);
}
