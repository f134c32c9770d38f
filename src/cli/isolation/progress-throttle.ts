/**
 * Limits the child's messages about reading. Each message wakes the parent, and one for each chunk of a file
 * would add a tenth to the CPU time of a check.
 */
import type { ChildMessage } from './protocol.ts';

type Send = (message: ChildMessage) => void;

/** If memory runs out while a file is read, the error understates the amount read by at most this share. */
const LAG_MAX = 0.05;

/** The latest progress precedes any other message, so the parent knows the exact size of a whole file. */
export function throttlingProgress(send: Send): Send {
  let sentChars = 0;
  let unsent: ChildMessage | undefined;
  return (message) => {
    if (message.type === 'reading') {
      const { charCount } = message.progress;
      // The count starts again with each file.
      if (Math.abs(charCount - sentChars) < LAG_MAX * charCount) {
        unsent = message;
        return;
      }
      sentChars = charCount;
    } else if (unsent !== undefined) send(unsent);
    unsent = undefined;
    send(message);
  };
}
