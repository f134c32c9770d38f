/** What a node did to its files, and the phrases for that. */
import type { ProgramAction } from '../../../core/program-action.ts';
import type { Call } from './calls.ts';
import { reference } from './citations.ts';
import { clipped, lineOf } from './phrases.ts';
import type { Recording } from './recording.ts';

export type FileAction = Extract<ProgramAction, { kind: 'file' }> & { readonly at: number };

const CONTENT_LENGTH_MAX = 48;

export function fileActions(run: Recording, node: string, from: number, until: number): FileAction[] {
  return run.actions.flatMap((action, at) =>
    action.kind === 'file' && action.node === node && at > from && at < until ? [{ ...action, at }] : [],
  );
}

/** The action's source line, after a space. */
export function siteOfAction({ stack, at }: FileAction): string {
  return lineOf(stack) + reference(at);
}

/** The name that the file had at the time of the call. */
export function pathOf({ text }: Call): string {
  return text.slice(text.indexOf(' ') + 1);
}

/** Whether the action emptied or deleted its file, or took its name away. */
export function isErasure({ call, bytes, error }: FileAction): boolean {
  return error === undefined && (call === 'unlink' || call === 'rename' || bytes === 0);
}

/** Such as `truncated log`, or `renamed log to log.1`. */
export function erasureText(action: FileAction): string {
  const verb = { unlink: 'deleted', rename: 'renamed' }[action.call] ?? 'truncated';
  return `${verb} ${action.paths.join(' to ')}${siteOfAction(action)}`;
}

/** What the call wrote or read, in backticks. */
export function contentOf({ kind, data, reply }: Call): string {
  const text = (kind === 'read' ? reply : data).replaceAll('`', '…');
  if (text.length <= CONTENT_LENGTH_MAX || kind !== 'read') return `\`${clipped(text, CONTENT_LENGTH_MAX)}\``;
  // The newest records of a log are at its end.
  return `\`…${text.slice(1 - CONTENT_LENGTH_MAX)}\``;
}
