/**
 * The entries that faultline adds to a node's log. A stored log is plain text, so each kind of entry has a
 * fixed frame, and this file both writes and recognizes it. No reader depends on the words inside the frame.
 */

const NOTE_PREFIX = 'faultline: ';
const CLIENT_ERROR = /^\{"t":[^,]+,"name":"client-error",/;
/** A program addresses these records, such as its assertions, to faultline. */
const SDK_RECORD = /^\s*\{.*"antithesis_\w+"\s*:/;

/** A remark of faultline to the reader of the log. */
export function noteLine(text: string): string {
  return NOTE_PREFIX + text;
}

/** An error that a client of the node has thrown. The history has it too. */
export function clientErrorLine(wallMs: number, message: string): string {
  return JSON.stringify({ t: wallMs, name: 'client-error', message });
}

export function isClientErrorLine(text: string): boolean {
  return CLIENT_ERROR.test(text);
}

/** Whether the entry is a note, a client's error or a record for faultline. */
export function isHarnessLine(text: string): boolean {
  return text.startsWith(NOTE_PREFIX) || isClientErrorLine(text) || SDK_RECORD.test(text);
}
