/**
 * Lets each submission through once, however often it is tried: at once; when its window ends; or when both
 * halves of it have come.
 */
import type { Job, Operator, Source } from '../api/job.ts';
import { distinct, join, tumbling, windowed } from '../api/operators.ts';

/** An input that says what time it is, and nothing else. */
export const TICK = -1;

const WINDOW_MS = 200;
const LATENESS_MS = 100;
const ROOMS = 4;
const HALVES_WITHIN_MS = 60_000;
/** An event so far beyond all watermarks, in every partition, ends all windows. */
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

/** As `distinct`, and knows when it was: 0 for what came in the first version. */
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

/** Hands each on to a few keys, in whose windows they meet. */
const firstOnly: Operator<boolean> = {
  onEvent({ key, timeMs, value }, context) {
    if (value === TICK || context.state === true) return;
    context.state = true;
    context.emit({ key: `room ${Number(key) % ROOMS}`, value, timeMs });
  },
};

export const windowedEffects: Job = {
  name: 'windowed-effects',
  sources: [{ ...first.sources[0]!, topic: 'timed-submissions', latenessMs: LATENESS_MS }],
  stages: [
    firstOnly,
    windowed<readonly unknown[]>(
      tumbling(WINDOW_MS),
      { first: [], next: (ids, { value }) => [...ids, value] },
      ({ timeMs, value }, context) => context.emit({ key: context.key, value: { value: [value] }, timeMs }),
    ),
  ],
};

interface Half {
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

/** The first one of each half goes to where the other one comes, too. */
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

/** The submissions that an output of one of the jobs stands for. */
export function effectsIn({ name }: Job, value: unknown): readonly unknown[] {
  if (name === windowedEffects.name) return (value as { readonly value: readonly unknown[] }).value;
  if (name === joinedEffects.name) return [(value as readonly [Half, Half])[0].id];
  return [value];
}
