/** `messages.jsonl`: one line for each send and each receipt, in time order. */
import { existsSync } from 'node:fs';
import * as v from 'valibot';
import type { MessageEvent } from '../core/message-event.ts';
import { containedPath } from './contained-file.ts';
import { fileLines } from './file-lines.ts';
import { FILES } from './run-directory.ts';

/** Later events are not recorded. */
export const MESSAGE_EVENTS_MAX = 2_000_000;

const HEAD = /^\{"timeNs":(\d+),"id":(\d+)/;
const EVENT = v.object({
  timeNs: v.number(),
  id: v.number(),
  at: v.string(),
  to: v.exactOptional(v.string()),
  body: v.exactOptional(v.string()),
});

export function messageLine({ timeNs, id, at, to, body }: MessageEvent): string {
  return `${JSON.stringify({ timeNs, id, at, to, body })}\n`;
}

/**
 * The events that the predicate accepts; none if the run has no such file. Lines that are not events are
 * skipped.
 */
export function* readMessageEvents(
  dir: string,
  isWanted: (timeNs: number, id: number) => boolean,
): Generator<MessageEvent> {
  const file = containedPath(dir, FILES.messages);
  if (!existsSync(file)) return;
  for (const { text } of fileLines(file)) {
    const head = HEAD.exec(text);
    if (head === null || !isWanted(Number(head[1]), Number(head[2]))) continue;
    const event = parsed(text);
    if (v.is(EVENT, event)) yield event;
  }
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
