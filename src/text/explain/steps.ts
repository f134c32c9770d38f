/** The steps of the shrunk run as console text. */
import type { RunSteps, SourceFrame, Step } from '../../views/steps.ts';
import { moment, plural } from '../format.ts';

const STEPS_MAX = 120;
const BODY_LENGTH_MAX = 150;
/** Of a longer body: the fields after a large one. */
const TAIL_LENGTH = 30;
const IP_ADDRESS = /\b\d+\.\d+\.\d+\.\d+\b/g;
/** Operations, faults and their effects on nodes. */
const OUTLINE: readonly Step['kind'][] = ['operation', 'result', 'fault', 'start', 'stop', 'loss'];
const DIRECTED: readonly Step['kind'][] = ['operation', 'result', 'message'];

export function runStepLines({ steps, frames, addresses }: RunSteps): string[] {
  const notable = steps.filter(({ isRoutine }) => !isRoutine);
  const shown = mostRelevant(notable);
  const width = Math.max(
    0,
    ...[...shown].filter(({ kind }) => kind !== 'fault').map((step) => whoOf(step).length),
  );
  const indent = ' '.repeat(width + 16);
  const lines: string[] = [];
  let skipped = 0;
  for (const step of notable) {
    if (!shown.has(step)) {
      skipped++;
      continue;
    }
    if (skipped > 0) lines.push(`${indent}… ${plural(skipped, 'step')}, see the report`);
    skipped = 0;
    const source = sourceText(step, frames);
    const mark = step.isWitness ? '!' : ' ';
    lines.push(
      `${mark} ${moment(step.atMs * 1e6).padStart(10)}  ${whoOf(step).padEnd(width)}  ${whatOf(step)}${source && `  (${source})`}`,
      ...detailsOf(step).map((detail) => `${indent}↳ ${detail}`),
    );
  }
  if (skipped > 0) lines.push(`${indent}… ${plural(skipped, 'step')}, see the report`);
  const names = new Map(addresses.map(({ node, address }) => [address, `<${node}>`]));
  const named = lines.map((line) => line.replace(IP_ADDRESS, (address) => names.get(address) ?? address));
  const legend = [
    ...(notable.some(({ isWitness }) => isWitness) ? ['! marks the operations of the anomaly.'] : []),
    ...(named.some((line, i) => line !== lines[i])
      ? [`<${addresses[0]!.node}> stands for that node's IP address.`]
      : []),
  ];
  return [...named, ...(legend.length === 0 ? [] : [`  ${legend.join(' ')}`])];
}

/** Of too many steps: the outline, and then those nearest to an operation of the anomaly or to a fault. */
function mostRelevant(steps: readonly Step[]): Set<Step> {
  const distanceTo = (anchors: readonly Step[], { atMs }: Step) =>
    anchors.reduce(
      (least, anchor) => Math.min(least, Math.abs(anchor.atMs - atMs)),
      Number.POSITIVE_INFINITY,
    );
  const witness = [...steps.filter(({ isWitness }) => isWitness), ...steps.slice(-1)];
  const outline = steps.filter(({ kind }) => OUTLINE.includes(kind));
  const isLongRun = outline.length > STEPS_MAX / 2;
  const anchors = isLongRun
    ? witness
    : [...outline, ...steps.filter(({ kind }) => kind === 'log' || kind === 'receipt')];
  const costOf = (step: Step) => {
    if (step.isWitness || (!isLongRun && OUTLINE.includes(step.kind))) return -1;
    return distanceTo(anchors, step) + distanceTo(witness, step) / 100;
  };
  const ranked = steps.map((step) => ({ step, cost: costOf(step) })).sort((a, b) => a.cost - b.cost);
  return new Set(ranked.slice(0, STEPS_MAX).map(({ step }) => step));
}

function whoOf({ kind, lanes, isHeal }: Step): string {
  if (isHeal) return 'HEAL';
  return kind === 'fault' ? 'FAULT' : lanes.join(DIRECTED.includes(kind) ? ' → ' : ' ');
}

function whatOf({ kind, lanes, title, body, response }: Step): string {
  if (kind === 'fault') return [title, lanes.join(', '), body].filter(Boolean).join(' ');
  if (kind === 'operation' || kind === 'result') {
    const wire = body ?? response;
    return wire === undefined ? clipped(title) : `${clipped(title)}  [${clipped(wire)}]`;
  }
  const isLabelled = kind === 'file' || kind === 'loss' || kind === 'log';
  const data = body && clipped(body, kind === 'file' && title.startsWith('read '));
  const sent = [clipped(title), data].filter(Boolean).join(isLabelled ? ': ' : ' ');
  return response === undefined ? sent : `${sent} ⇒ ${clipped(response)}`;
}

function detailsOf({ notes = [], repeats }: Step): string[] {
  if (repeats === undefined) return notes.length === 0 ? [] : [notes.join('; ')];
  const last = repeats.last === undefined ? '' : `, last as ${clipped(repeats.last)}`;
  const again = `${plural(repeats.count, 'more time')} until ${moment(repeats.untilMs * 1e6)}${last}`;
  return [[...notes, again].join('; ')];
}

/** The step's own line and a caller: `store.js:34 append ← :120 update`. */
function sourceText({ stack = [], site = 0 }: Step, frames: readonly SourceFrame[]): string {
  const [own, ...outer] = stack.slice(site).map((index) => frames[index]!);
  if (own === undefined) return '';
  // A helper that this run uses only once is not recognized as one, and its caller is in another file.
  const caller =
    outer.find(({ file }) => file !== own.file) ?? outer.find(({ name }) => name !== '' && name !== own.name);
  const textOf = ({ line, name }: SourceFrame, file: string) => `${file}:${line} ${name}`.trim();
  const nameOf = ({ file }: SourceFrame) => shortName(file, frames);
  const called = textOf(own, nameOf(own));
  return caller === undefined
    ? called
    : `${called} ← ${textOf(caller, caller.file === own.file ? '' : nameOf(caller))}`;
}

/** The base name, unless another file of the run has it too, or it is in a package. */
function shortName(file: string, frames: readonly SourceFrame[]): string {
  const baseOf = (path: string) => path.replace(/^.*[\\/]/, '');
  if (file.includes('node_modules')) return file.replace(/^.*node_modules[\\/]/, '');
  return frames.some((each) => each.file !== file && baseOf(each.file) === baseOf(file))
    ? file
    : baseOf(file);
}

function clipped(text: string, keepsEnd = false): string {
  if (text.length <= BODY_LENGTH_MAX) return text;
  return keepsEnd
    ? `…${text.slice(1 - BODY_LENGTH_MAX)}`
    : `${text.slice(0, BODY_LENGTH_MAX - TAIL_LENGTH - 1)}…${text.slice(-TAIL_LENGTH)}`;
}
