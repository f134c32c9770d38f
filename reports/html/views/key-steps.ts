/** The few steps that the first screen shows below the conclusion. */
import type { Cause } from '../../../src/index.ts';
import { clip } from '../format.ts';
import { rowOf } from './steps.ts';

type RunSteps = NonNullable<Cause['steps']>;
type Step = RunSteps['steps'][number];
type Frame = RunSteps['frames'][number];

const ROWS_MAX = 18;
const PACKAGE = /node_modules[\\/](?!faultline)([^\\/]+)/;
const RESPONSES_MAX = 3;
const LOSSES_MAX = 2;
const LINE_LENGTH_MAX = 110;

/** Null unless `explain` has followed the data of the anomaly. */
export function keyStepsView({ steps, frames }: RunSteps) {
  if (!steps.some(({ emphasis }) => emphasis !== undefined)) return null;
  const candidates = steps.filter((step) => rankOf(step) > 0 && !isAnnouncement(step, steps));
  // A witness of many operations must leave room for the steps.
  const responses = candidates
    .filter(({ kind, isWitness }) => kind === 'result' && isWitness)
    .slice(-RESPONSES_MAX);
  // A database may lose parts of many files at once.
  const losses = candidates.filter(({ kind }) => kind === 'loss');
  const kept = [...responses, ...(losses.length <= LOSSES_MAX ? losses : [])];
  const priorityOf = (step: Step) => (kept.includes(step) ? 4 : rankOf(step));
  const shown = new Set(candidates.toSorted((a, b) => priorityOf(a) - priorityOf(b)).slice(-ROWS_MAX));
  const responders = steps.flatMap(
    ({ kind, stack = [] }) => (kind === 'result' && frames[stack[0] ?? -1]?.file) || [],
  );
  const quoted = new Set<Frame>();
  const rows = steps
    .filter((step) => shown.has(step))
    .map((step) => {
      const { emphasis, laterResponse } = step;
      const row = rowOf({ ...step, ...(laterResponse !== undefined && { response: laterResponse }) });
      const [own, caller] = emphasis ? (step.stack ?? []).slice(step.site).map((index) => frames[index]) : [];
      // A helper in another file says less than its caller, unless that is the router of all requests.
      const isHelper = caller !== undefined && caller.file !== own?.file && !responders.includes(caller.file);
      const frame = row.isCited ? (isHelper ? caller : own) : undefined;
      const isNew = frame !== undefined && !PACKAGE.test(frame.file) && !quoted.has(frame);
      if (isNew) quoted.add(frame);
      return { ...row, site: own ? siteOf(own) : '', line: isNew ? sourceOf(frame, isHelper) : null };
    });
  return { rows, hasCited: rows.some(({ isCited }) => isCited) };
}

function siteOf({ file, line }: Frame): string {
  const name = PACKAGE.exec(file)?.[1];
  return `${name === undefined ? '' : `${name}: `}${file.replace(/^.*[\\/]/, '')}:${line}`;
}

function sourceOf(frame: Frame, hasSite: boolean): string | null {
  const text = frame.excerpt?.lines[frame.line - frame.excerpt.firstLine]?.trim();
  return text ? (hasSite ? `${siteOf(frame)}  ` : '') + clip(text, LINE_LENGTH_MAX) : null;
}

/** Of too many steps, those with a low rank are left out, and then the early ones. */
function rankOf({ kind, emphasis, isHeal, isRoutine, isFolded, isWitness }: Step): number {
  if (emphasis !== undefined) return emphasis === 'related' ? 3 : 6;
  if (isRoutine || isFolded) return 0;
  if (kind === 'stop' || (kind === 'fault' && !isHeal)) return 5;
  if (kind === 'result') return isWitness ? 2 : 1;
  return kind === 'loss' ? 2 : 0;
}

/** The next step already says that the fault has ended the node. */
function isAnnouncement(step: Step, steps: readonly Step[]): boolean {
  if (step.kind !== 'fault') return false;
  const next = steps[steps.indexOf(step) + 1];
  return next?.kind === 'stop' && step.lanes.includes(next.lanes[0]!);
}
