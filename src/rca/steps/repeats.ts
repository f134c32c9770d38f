/**
 * Folds heartbeats, polls and retries. A step that repeats the previous one of its series is routine, and the
 * first of them says how often it recurred. Any change of content or fate therefore stands out.
 */
import { type Draft, textOf } from './draft.ts';

const NUMBER = /\b(?:0x)?[0-9a-f]{6,}\b|\d+(?:\.\d+)?/gi;
const TIME = /\d+\.\d{3} s/g;
const FOLDED_KINDS: readonly Draft['kind'][] = ['message', 'receipt', 'file', 'log'];
/** A counter or a timestamp changes in this share of a series that is periodic, or long. */
const COUNTER_RATIO = 0.75;
const PERIODIC_MIN = 4;
const LONG_MIN = 12;
const JITTER_RATIO = 0.1;

/** Its text without numbers. */
export function shapeOf(text: string): string {
  return text.replace(NUMBER, '#');
}

/** `isEssential` steps are never folded into others. */
export function withRepeatsFolded(steps: readonly Draft[], isEssential: (step: Draft) => boolean): Draft[] {
  const series = new Map<string, Draft[]>();
  const starts = new Map<string, number>();
  for (const step of steps) {
    if (step.kind === 'start') starts.set(step.lanes[0]!, step.order);
    if (!FOLDED_KINDS.includes(step.kind) || step.isRoutine || step.requestOrder !== undefined) continue;
    // What a restarted node does first is no repetition.
    const key = [
      step.kind,
      step.lanes,
      step.isWitness,
      starts.get(step.lanes[0]!),
      shapeOf(`${step.title} ${step.body ?? ''}`),
    ].join('\n');
    if (!series.has(key)) series.set(key, []);
    series.get(key)!.push(step);
  }
  const changed = new Map<Draft, Draft>();
  for (const members of series.values()) {
    // A line that is logged twice, such as one about a failover, is two events.
    if (members[0]!.kind !== 'message' && members.length < PERIODIC_MIN) continue;
    // A worker that handles an id twice may be the bug.
    if (members[0]!.isWitness && members.length < PERIODIC_MIN) continue;
    const counters = countersOf(members.filter((step) => !isEssential(step)));
    let first = members[0]!;
    for (const step of members.slice(1)) {
      if (isEssential(step) || signatureOf(step, counters) !== signatureOf(first, counters)) {
        first = step;
        continue;
      }
      const count = (changed.get(first)?.repeats?.count ?? 0) + 1;
      const last = exchangeOf(step) === exchangeOf(first) ? {} : { last: exchangeOf(step) };
      changed.set(first, { ...first, repeats: { count, untilMs: step.atMs, ...last } });
      changed.set(step, { ...step, isRoutine: true });
    }
  }
  const folded = new Set(
    [...changed.values()].filter(({ isRoutine }) => isRoutine).map(({ order }) => order),
  );
  return steps.map(
    (step) =>
      changed.get(step) ?? (folded.has(step.requestOrder ?? -1) ? { ...step, isRoutine: true } : step),
  );
}

function exchangeOf(step: Draft): string {
  return textOf({ ...step, response: step.laterResponse ?? '' });
}

function signatureOf(step: Draft, counters: ReadonlySet<number>): string {
  let position = 0;
  const text = exchangeOf(step).replace(NUMBER, (number) => (counters.has(position++) ? '#' : number));
  return `${text}\n${step.notes.join().replace(TIME, '')}`;
}

/** The positions of the numbers that change routinely. A term that rises with each election is not one. */
function countersOf(members: readonly Draft[]): Set<number> {
  if (members.length < LONG_MIN && !isPeriodic(members)) return new Set();
  const numbers = members.map((step): readonly string[] => exchangeOf(step).match(NUMBER) ?? []);
  const changes = new Map<number, number>();
  numbers.slice(1).forEach((own, i) => {
    for (const [position, number] of own.entries())
      if (number !== numbers[i]![position]) changes.set(position, (changes.get(position) ?? 0) + 1);
  });
  const isCounter = (count: number) => count >= COUNTER_RATIO * (members.length - 1);
  return new Set([...changes].filter(([, count]) => isCounter(count)).map(([position]) => position));
}

function isPeriodic(members: readonly Draft[]): boolean {
  if (members.length < PERIODIC_MIN) return false;
  const gaps = members.slice(1).map(({ atMs }, i) => atMs - members[i]!.atMs);
  const median = gaps.toSorted((a, b) => a - b)[gaps.length >> 1]!;
  const regular = gaps.filter((gap) => Math.abs(gap - median) < JITTER_RATIO * median);
  return regular.length >= COUNTER_RATIO * gaps.length;
}
