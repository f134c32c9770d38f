/** Carries a recorded replay from a worker to the command. Their channel takes only JSON, and no bytes. */
import { deserialize, serialize } from 'node:v8';
import { History } from '../../core/history/history.ts';
import type { ReplayRecord } from '../explain/record-replay.ts';

export function encodeReplay({ history, ...rest }: ReplayRecord): string {
  const ops = [...history];
  const { accesses, notation } = history;
  return serialize({ rest, ops, accesses, notation }).toString('base64');
}

export function decodeReplay(text: string): ReplayRecord {
  const { rest, ops, accesses, notation } = deserialize(Buffer.from(text, 'base64'));
  const history = Object.assign(new History(), { accesses, notation });
  for (const op of ops) history.append(op);
  return { ...rest, history };
}
