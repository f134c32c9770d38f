/** The step viewer of the shrunk run: the list, and the details of each step. */
import { type Cause, splitParameters, symbolLegend } from '../../../src/index.ts';
import { scriptData } from '../compose.ts';
import { clip, countText, plural } from '../format.ts';

type RunSteps = NonNullable<Cause['steps']>;
type Step = RunSteps['steps'][number];

const SUMMARY_LENGTH_MAX = 200;
const DIRECTED: readonly string[] = ['operation', 'result', 'message'];
const LABELS: Readonly<Record<string, string>> = {
  operation: 'Request',
  message: 'Body',
  receipt: 'Body',
  log: 'Line',
  fault: 'Details',
};

export function stepsView({ steps, frames, addresses, omitted, limits }: RunSteps) {
  if (steps.length === 0) return null;
  const foldedCount = steps.filter(isHidden).length;
  return {
    limits: limits?.join(' ') ?? null,
    rows: steps.map(rowOf),
    folded: foldedCount === 0 ? null : plural(foldedCount, 'folded step'),
    omitted: omitted === 0 ? null : plural(omitted, 'more step'),
    addresses: addresses.map(({ node, address }) => `${node} is ${address}`).join(', '),
    symbols: symbolLegend(steps.map(({ title, body, response }) => [title, body, response].join(' '))).join(
      ' ',
    ),
    data: scriptData({ details: steps.map((step) => detailsOf(step, frames.length)), frames }),
  };
}

function isHidden({ isRoutine, isFolded }: Step): boolean {
  return isRoutine === true || isFolded === true;
}

export function rowOf(step: Step) {
  const { kind, atMs, title, body, response, notes = [], repeats } = step;
  const isOperation = kind === 'operation' || kind === 'result';
  const [data, parameters] = splitParameters(isOperation ? '' : (body ?? ''), step.parametersAt);
  const outcome = isOperation || response === undefined ? '' : ` ⇒ ${response}`;
  return {
    kind,
    at: secondsText(atMs),
    who: whoOf(step),
    title: clip(title, SUMMARY_LENGTH_MAX),
    data: clip(data, SUMMARY_LENGTH_MAX),
    tail: clip(parameters + outcome, SUMMARY_LENGTH_MAX).trim(),
    note: notes.join('; '),
    repeats: repeats === undefined ? null : `×${countText(repeats.count + 1)}`,
    isFolded: isHidden(step),
    isWitness: step.isWitness === true,
    isCited: step.emphasis === 'main' || step.emphasis === 'cited',
    isMain: step.emphasis === 'main',
  };
}

function detailsOf(step: Step, frameCount: number) {
  const { kind, atMs, title, body, response, receivedMs, repeats, notes = [], stack = [], site = 0 } = step;
  const again = repeats && `${plural(repeats.count, 'more time')}, until ${secondsText(repeats.untilMs)}`;
  const fields = [
    ['Time', secondsText(atMs, 6)],
    ['Received', typeof receivedMs === 'number' ? secondsText(receivedMs, 6) : undefined],
    [LABELS[kind] ?? 'Data', body, 'code'],
    ['Response', response, 'code'],
    ['Repeated', again],
    ['Last as', repeats?.last, 'code'],
  ];
  return {
    heading: `${whoOf(step)}: ${title || 'sends'}`,
    notes,
    fields: fields.filter(([, text]) => text !== undefined),
    stack: stack.filter((index) => index < frameCount),
    site,
  };
}

function whoOf({ kind, lanes, isHeal }: Step): string {
  const what = isHeal ? 'heal' : 'fault';
  if (kind === 'fault') return lanes.length === 0 ? what : `${what} on ${lanes.join(', ')}`;
  return lanes.join(DIRECTED.includes(kind) ? ' → ' : ' ');
}

function secondsText(ms: number, digits = 3): string {
  return `${(ms / 1000).toFixed(digits)} s`;
}
