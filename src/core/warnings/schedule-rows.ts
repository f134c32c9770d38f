/**
 * The warnings about an entry of a schedule that a run did not carry out as written. The subject names the
 * entry. Each text starts with "in", because a report capitalizes the first word, which may be a file's name.
 */
import { WAS_SKIPPED } from '../faults/fault-schedule.ts';
import { duration } from '../wording.ts';
import type { About, WarningRows } from './row.ts';

export interface Lasted extends About {
  readonly lastedMs: number;
  readonly plannedMs: number;
}

type OnNodes = About & { readonly nodes: readonly string[] };

function lasted({ subject, lastedMs, plannedMs }: Lasted): string {
  return `in ${subject} lasted ${duration(lastedMs)} instead of ${duration(plannedMs)}`;
}

export const SCHEDULE_WARNINGS = {
  'entry-skipped': { text: ({ subject }: About) => `in ${subject} ${WAS_SKIPPED}` },
  'entry-found-no-process': {
    text: ({ subject, nodes }: OnNodes) =>
      `in ${subject} found no running process to stop on ${nodes.join(', ')}`,
  },
  'entry-ineffective': {
    text: ({ subject, nodes, reason }: OnNodes & { reason: string | undefined }) =>
      `in ${subject} had no proven effect${nodes.length === 0 ? '' : ` on ${nodes.join(', ')}`}` +
      (reason === undefined ? '' : ` (${reason})`),
  },
  'entry-default-delay': {
    text: ({ subject, delayMs }: About & { delayMs: number }) =>
      `in ${subject} has no "duration", so each delay lasted only ${delayMs} ms; ` +
      '"for" is how long the fault waits for its step',
  },
  'entry-ended-early': {
    text: (data: Lasted & OnNodes & { f: string; line: number }) =>
      `${lasted(data)} on ${data.nodes.join(', ')}, because the operation "${data.f}" of line ${data.line} ended it`,
  },
  'entry-healed-late': {
    text: (data: Lasted) => `${lasted(data)}, because its heal waited for another fault`,
  },
  'entry-held-start': {
    text: ({ subject, held, awaited }: About & { held: readonly string[]; awaited: readonly string[] }) =>
      `in ${subject} kept ${held.join(', ')} down for longer than planned: faultline follows the target's ` +
      `start order (after or depends_on), and waited for ${awaited.join(', ')}, so a start without ` +
      `${awaited.join(', ')} was not tested`,
  },
  'entry-overran': {
    text: ({ subject, lastedMs, plannedMs, nodeCount }: Lasted & { nodeCount: number }) =>
      `in ${subject} took ${duration(lastedMs)} instead of ${duration(plannedMs)} for its ${nodeCount} nodes`,
  },
  'entry-began-late': {
    text({ subject, delayMs, laterLines }: About & { delayMs: number; laterLines: readonly number[] }) {
      const lines = `${laterLines.length === 1 ? 'line' : 'lines'} ${laterLines.join(', ')}`;
      const more = laterLines.length === 0 ? '' : `, and ${lines} also began late`;
      return (
        `in ${subject} began ${duration(delayMs)} late${more}; ` +
        'a fault waits for the first successful operation, and for earlier injections and heals'
      );
    },
  },
} as const satisfies WarningRows;
