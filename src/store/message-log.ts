/** `messages.jsonl`: one line for each send and each receipt, in time order. */
import { existsSync } from 'node:fs';
import * as v from 'valibot';
import type { MessageEvent } from '../core/message-event.ts';
import { containedPath } from './contained-file.ts';
import { fileLines } from './file-lines.ts';
import { FILES } from './run-directory.ts';

/** Later events are not recorded. */
export const MESSAGE_EVENTS_MAX = 2_000_000;

const TIME = /^\{"timeNs":(\d+)/;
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

/** The events of a time span; none if the run has no such file. Lines that are not events are skipped. */
export function* readMessageEvents(dir: string, fromNs: number, toNs: number): Generator<MessageEvent> {
  const file = containedPath(dir, FILES.messages);
  if (!existsSync(file)) return;
  for (const { text } of fileLines(file)) {
    const timeNs = Number(TIME.exec(text)?.[1]);
    if (timeNs > toNs) return;
    const event = timeNs >= fromNs ? parsed(text) : undefined;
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
