/** Carries a recorded replay from a worker to the command. Their channel takes only JSON, and no bytes. */
import { deserialize, serialize } from 'node:v8';
import { History } from '../../core/history/history.ts';
import type { ReplayRecord } from '../explain/record-replay.ts';

/** Null if a value of the user's client or protocol cannot be copied, as a function cannot. */
export function encodeReplay({ history, ...rest }: ReplayRecord): string | null {
  const ops = [...history];
  const { accesses, notation } = history;
  try {
    return serialize({ rest, ops, accesses, notation }).toString('base64');
  } catch {
    return null;
  }
}

export function decodeReplay(text: string): ReplayRecord {
  const { rest, ops, accesses, notation } = deserialize(Buffer.from(text, 'base64'));
  const history = Object.assign(new History(), { accesses, notation });
  for (const op of ops) history.append(op);
  return { ...rest, history };
}
