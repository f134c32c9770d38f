/** What each stage of the bundled jobs must emit, written without the operators, keyed state or timers. */
import type { Job, StreamEvent } from '../api/job.ts';
import { bank, INITIAL_BALANCE, type Transfer } from '../jobs/bank.ts';
import { coincidences, WITHIN_STEPS } from '../jobs/coincidences.ts';
import { counter } from '../jobs/counter.ts';
import {
  effects,
  HALVES_WITHIN_MS,
  type Half,
  joinedEffects,
  ROOMS,
  SESSION_GAP_MS,
  sessionEffects,
  slidingEffects,
  TICK,
  WINDOW_MS,
  windowedEffects,
} from '../jobs/effects.ts';

export interface Step {
  readonly key: string;
  readonly watermarkMs: number;
  readonly emitted: StreamEvent[];
}

/** `M` is what the stage must remember of a key. It is immutable, and undefined if there is nothing. */
export interface ReferenceStage<M = unknown> {
  onEvent(memory: M | undefined, event: StreamEvent, step: Step): M | undefined;
  /** The watermark at which `onDue` has something to do. */
  dueMs?(memory: M): number;
  onDue?(memory: M, step: Step): M | undefined;
  /** Removes what is unspecified from an emitted value. */
  normalize?(value: unknown): unknown;
}

/** Passes on the first event of each key, unless `convert` ignores it. */
function once(convert: (event: StreamEvent, step: Step) => StreamEvent | null): ReferenceStage<true> {
  return {
    onEvent(isSeen, event, step) {
      const converted = isSeen ? null : convert(event, step);
      if (converted === null) return isSeen;
      step.emitted.push(converted);
      return true;
    },
  };
}

function toRoom({ value }: StreamEvent, timeMs: number): StreamEvent | null {
  return value === TICK ? null : { key: `room ${(value as number) % ROOMS}`, value, timeMs };
}

const toRoomOnTime = once((event, { watermarkMs }) => toRoom(event, Math.max(event.timeMs, watermarkMs)));

/** Adds up numbers, and passes other values on. */
function total(initial: number): ReferenceStage<number> {
  return {
    onEvent(before, event, { emitted }) {
      const sum = typeof event.value === 'number' ? (before ?? initial) + event.value : undefined;
      emitted.push({ ...event, value: sum ?? event.value });
      return sum ?? before;
    },
  };
}

/** Remembers the net change of each account. */
const approvals: ReferenceStage<Readonly<Record<number, number>>> = {
  onEvent(changes, { value, timeMs }, { emitted }) {
    const { id, from, to, amount } = value as Transfer;
    const isApproved = INITIAL_BALANCE + (changes?.[from] ?? 0) - amount >= 0;
    emitted.push({ key: id, value: isApproved, timeMs });
    if (!isApproved) return changes;
    const next = { ...changes };
    for (const [account, change] of [
      [from, -amount],
      [to, amount],
    ] as const) {
      next[account] = (next[account] ?? 0) + change;
      emitted.push({ key: String(account), value: change, timeMs });
    }
    return next;
  },
};

/** A submission, and the interval that it occupies. */
interface Member {
  readonly id: number;
  readonly fromMs: number;
  readonly toMs: number;
}

interface Group {
  readonly fromMs: number;
  toMs: number;
  readonly members: Member[];
}

/** Keeps the raw members, and groups them into windows only to emit those that have ended. */
function windows(
  intervalsOf: (event: StreamEvent, step: Step) => readonly (readonly [number, number])[],
  belongsTo: (member: Member, group: Group) => boolean,
): ReferenceStage<readonly Member[]> {
  const sorted = (ids: readonly number[]) => ids.toSorted((a, b) => a - b);
  return {
    onEvent(before = [], event, step) {
      const members = intervalsOf(event, step)
        .filter(([, toMs]) => toMs > step.watermarkMs)
        .map(([fromMs, toMs]) => ({ id: event.value as number, fromMs, toMs }));
      return orNothing([...before, ...members]);
    },
    dueMs: (members) => members.reduce((ms, { toMs }) => Math.min(ms, toMs), Number.POSITIVE_INFINITY),
    onDue(all, { key, watermarkMs, emitted }) {
      const groups: Group[] = [];
      for (const member of all.toSorted((a, b) => a.fromMs - b.fromMs)) {
        const last = groups.at(-1);
        if (last !== undefined && belongsTo(member, last)) {
          last.toMs = member.toMs;
          last.members.push(member);
        } else groups.push({ fromMs: member.fromMs, toMs: member.toMs, members: [member] });
      }
      for (const { fromMs, toMs, members } of groups) {
        const value = { fromMs, toMs, value: sorted(members.map(({ id }) => id)) };
        if (toMs <= watermarkMs) emitted.push({ key, value, timeMs: toMs });
      }
      return orNothing(groups.flatMap(({ toMs, members }) => (toMs > watermarkMs ? members : [])));
    },
    normalize: (window) => ({ ...(window as object), value: sorted((window as { value: number[] }).value) }),
  };
}

/** Windows of `WINDOW_MS` that overlap so that each event is in `count` of them. */
function fixedWindows(count: number, reportsLate: boolean): ReferenceStage<readonly Member[]> {
  const slideMs = WINDOW_MS / count;
  return windows(
    (event, { watermarkMs, emitted }) => {
      const firstEndMs = (Math.floor(event.timeMs / slideMs) + 1) * slideMs;
      if (reportsLate && firstEndMs <= watermarkMs)
        emitted.push({ ...event, value: { value: [event.value] } });
      const ends = Array.from({ length: count }, (_, i) => firstEndMs + i * slideMs);
      return ends.map((toMs) => [toMs - WINDOW_MS, toMs]);
    },
    (member, group) => member.fromMs === group.fromMs,
  );
}

const sessions = windows(
  ({ timeMs }) => [[timeMs, timeMs + SESSION_GAP_MS]],
  (member, group) => member.fromMs <= group.toMs,
);

function pairs(withinMs: number): ReferenceStage<readonly StreamEvent[]> {
  return {
    onEvent(earlier = [], event, { key, emitted }) {
      for (const other of earlier) {
        const [left, right] = (event.value as Half).isLeft ? [event, other] : [other, event];
        const isPair = (left.value as Half).isLeft && !(right.value as Half).isLeft;
        if (isPair && Math.abs(left.timeMs - right.timeMs) <= withinMs)
          emitted.push({
            key,
            value: [left.value, right.value],
            timeMs: Math.max(left.timeMs, right.timeMs),
          });
      }
      return [...earlier, event];
    },
    dueMs: (events) => Math.min(...events.map(({ timeMs }) => timeMs)) + withinMs + 1,
    onDue: (events, { watermarkMs }) =>
      orNothing(events.filter(({ timeMs }) => watermarkMs - timeMs <= withinMs)),
  };
}

function orNothing<T>(items: readonly T[]): readonly T[] | undefined {
  return items.length === 0 ? undefined : items;
}

/** All versions of a job have the same results. */
export const REFERENCE_STAGES: ReadonlyMap<Job, readonly ReferenceStage[]> = new Map<Job, ReferenceStage[]>([
  [counter, [total(0)]],
  [bank, [approvals, total(INITIAL_BALANCE)]],
  [effects, [once((event) => event)]],
  [windowedEffects, [once((event) => toRoom(event, event.timeMs)), fixedWindows(1, true)]],
  [slidingEffects, [toRoomOnTime, fixedWindows(2, false)]],
  [sessionEffects, [toRoomOnTime, sessions]],
  [
    joinedEffects,
    [once((event) => ({ ...event, key: String((event.value as Half).id) })), pairs(HALVES_WITHIN_MS)],
  ],
  [coincidences, [pairs(WITHIN_STEPS)]],
]);
