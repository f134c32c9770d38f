/** Carries a recorded run between a worker and the command. Their channel takes only JSON, and no bytes. */
import { deserialize, serialize } from 'node:v8';
import { History } from '../../core/history/history.ts';
import type { ReplayRecord } from '../explain/record-replay.ts';

/** Null if a value of the user's client or protocol cannot be copied, as a function cannot. */
export function encodeReplay<Run extends { history: History }>({ history, ...rest }: Run): string | null {
  const ops = [...history];
  const { accesses, notation } = history;
  try {
    return serialize({ rest, ops, accesses, notation }).toString('base64');
  } catch {
    return null;
  }
}

export function decodeReplay<Run = ReplayRecord>(text: string): Run {
  const { rest, ops, accesses, notation } = deserialize(Buffer.from(text, 'base64'));
  const history = Object.assign(new History(), { accesses, notation });
  for (const op of ops) history.append(op);
  return { ...rest, history };
}
