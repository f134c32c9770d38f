/** Log lines for the time axis: those around the witness, and an even share of the rest. */
import type { LogLine } from '../../../src/index.ts';
import { downsample } from '../downsample.ts';
import { clip } from '../format.ts';
import { logFields } from './log-fields.ts';
import type { Witness } from './witness.ts';

const LINES_MAX = 4000;
const NEAR_SHARE = 0.5;
const NEAR_MS = 1000;
const CHARS_MAX = 240;

export function sampleLogs(logs: readonly LogLine[], window: Witness['window']): readonly LogLine[] {
  const isNear = ({ timeNs }: LogLine) =>
    window !== null &&
    timeNs >= (window.fromMs - NEAR_MS) * 1e6 &&
    timeNs <= (window.untilMs + NEAR_MS) * 1e6;
  const near = downsample(logs.filter(isNear), LINES_MAX * NEAR_SHARE);
  const rest = downsample(
    logs.filter((line) => !isNear(line)),
    LINES_MAX - near.length,
  );
  return [...near, ...rest].sort((a, b) => a.timeNs - b.timeNs);
}

/** Free text, or the name of an event followed by each key and its value. */
export function packedLine(text: string): string | string[] {
  const event = logFields(text, CHARS_MAX);
  return event === null ? clip(text, CHARS_MAX) : [event.name, ...event.fields.flat()];
}
