/**
 * Vector clocks: for each session, how many of its transactions precede a given transaction. A clock is split
 * into chunks, and equal chunks are shared. All clocks soon agree on short-lived sessions, so a join examines
 * few chunks even when every crash starts a new session.
 */
const CHUNK = 32;

type Chunk = readonly number[];
export type Clock = Chunk[];

const ZERO: Chunk = new Array<number>(CHUNK).fill(0);

export function emptyClock(sessions: number): Clock {
  return new Array<Chunk>(Math.ceil(sessions / CHUNK)).fill(ZERO);
}

/** How many transactions of the session the clock includes. */
export function known(clock: Clock, session: number): number {
  return clock[Math.floor(session / CHUNK)]![session % CHUNK]!;
}

export function setKnown(clock: Clock, { session, position }: { session: number; position: number }): void {
  const chunk = clock[Math.floor(session / CHUNK)]!.slice();
  chunk[session % CHUNK] = position;
  clock[Math.floor(session / CHUNK)] = chunk;
}

/** Merges `other` into `clock`. */
export function join(clock: Clock, other: Clock): void {
  for (let i = 0; i < clock.length; i++) {
    if (clock[i] !== other[i]) clock[i] = joined(clock[i]!, other[i]!);
  }
}

/** Reuses one of the two chunks if it dominates the other. */
function joined(a: Chunk, b: Chunk): Chunk {
  let [aIsMore, bIsMore] = [false, false];
  for (let i = 0; i < CHUNK; i++) {
    if (a[i]! > b[i]!) aIsMore = true;
    else if (a[i]! < b[i]!) bIsMore = true;
  }
  if (!bIsMore) return a;
  return aIsMore ? a.map((position, i) => (position > b[i]! ? position : b[i]!)) : b;
}
