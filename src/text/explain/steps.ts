/** The steps of the shrunk run as console text. */
import { isCited, type RunSteps, type Step, splitParameters, symbolLegend } from '../../views/steps.ts';
import { moment, plural } from '../format.ts';
import { sourceText } from './source-text.ts';
import { type StepRow, selectedRows } from './step-selection.ts';

const LINE_LENGTH_MAX = 180;
const WHO_LENGTH_MAX = 44;
/** Longer lists of nodes overflow their column. */
const WHO_WIDTH_MAX = 24;
/** Of a text that is cut, this share is taken from its end: the fields after a large one. */
const TAIL_RATIO = 0.25;
const IP_ADDRESS = /\b\d+\.\d+\.\d+\.\d+\b/g;
/** The titles of these steps continue the name of one node. */
const SENTENCES: readonly Step['kind'][] = ['start', 'stop', 'loss', 'receipt'];
const DIRECTED: readonly Step['kind'][] = ['operation', 'result', 'message'];

export function runStepLines(
  { steps, frames, addresses, omitted, limits = [] }: RunSteps,
  report = 'the report',
): string[] {
  const rows = selectedRows(steps, (step) => (detailsOf(step).length === 0 ? 1 : 2));
  const width = Math.min(WHO_WIDTH_MAX, Math.max(0, ...rows.map((row) => whoOf(row).length)));
  const names = new Map(addresses.map(({ node, address }) => [address, `<${node}>`]));
  const named = (text: string) => text.replace(IP_ADDRESS, (address) => names.get(address) ?? address);
  const lines = rows.flatMap((row) => {
    const { step } = row;
    const marks = (step.isWitness ? '!' : ' ') + (isCited(step) ? '>' : ' ');
    const head = `${marks}${moment(step.atMs * 1e6).padStart(10)}  ${whoOf(row).padEnd(width)}  `;
    const source = sourceText(step, frames);
    const tail = source && `  (${source})`;
    const each = row.others.length > 0 && SENTENCES.includes(step.kind) ? 'each ' : '';
    const what = each + whatOf(step, named, LINE_LENGTH_MAX - (head + each + tail).length);
    const details = [cutCondition(step, what), ...detailsOf(step)].filter(Boolean).map(named);
    return [head + what + tail, ...detailLines(details, `${' '.repeat(width + 16)}↳ `)];
  });
  const folded = rows.reduce((count, { others }) => count - 1 - others.length, steps.length + omitted);
  const name = [...names.values()].find((each) => lines.some((line) => line.includes(each)));
  const legend = [
    rows.some(({ step }) => step.isWitness) && '! marks the operations of the anomaly and their steps.',
    rows.some(({ step }) => isCited(step)) && '> marks the steps that the conclusion cites.',
    folded > 0 && `${plural(folded, 'more step')} ${folded === 1 ? 'is' : 'are'} folded; see ${report}.`,
    name && `${name} stands for that node's IP address.`,
    ...symbolLegend(lines),
  ].filter(Boolean);
  return [
    ...lines,
    ...(legend.length === 0 ? [] : [`  ${legend.join(' ')}`]),
    ...limits.map((each) => `  ${each}`),
  ];
}

function whoOf({ step, others }: StepRow): string {
  if (step.kind === 'fault') return step.isHeal ? 'HEAL' : 'FAULT';
  const ends = step.lanes.map((_, i) =>
    [...new Set([step, ...others].map(({ lanes }) => lanes[i]))].join(', '),
  );
  return clipped(ends.join(DIRECTED.includes(step.kind) ? ' → ' : ' '), WHO_LENGTH_MAX);
}

/** The text of a step, in at most `room` characters. */
function whatOf(step: Step, named: (text: string) => string, room: number): string {
  const { kind, lanes } = step;
  const [title, body, response] = [named(step.title), named(step.body ?? ''), named(step.response ?? '')];
  if (kind === 'fault') return clipped([title, lanes.join(', '), body].filter(Boolean).join(' '), room);
  if (kind === 'operation' || kind === 'result') {
    const wire = body || response;
    return fitted([title, wire && `  [${wire}]`], room);
  }
  const [statement, parameters] = splitParameters(step.body ?? '', step.parametersAt);
  const isLabelled = kind === 'file' || kind === 'loss' || kind === 'log';
  const sent = [title, named(statement)].filter(Boolean).join(isLabelled ? ': ' : ' ');
  return fitted([sent, named(parameters), response && ` ⇒ ${response}`], room);
}

/** The WHERE clause of a key step, if its line has no room for all of it. */
function cutCondition({ emphasis, kind, body = '', parametersAt }: Step, line: string): string {
  const [condition = ''] = /\bWHERE .*/i.exec(splitParameters(body, parametersAt)[0]) ?? [];
  return emphasis !== undefined && kind === 'message' && !line.includes(condition) ? condition : '';
}

/** Joins the parts, and cuts the longest ones until they fit. */
function fitted(parts: readonly string[], room: number): string {
  let limit = room;
  while (parts.reduce((sum, { length }) => sum + Math.min(length, limit), 0) > room) limit--;
  return parts.map((part) => clipped(part, limit)).join('');
}

/** Long details get a line each, because a cut across two of them could reverse their meaning. */
function detailLines(details: readonly string[], prefix: string): string[] {
  const joined = prefix + details.join('; ');
  if (details.length > 0 && joined.length <= LINE_LENGTH_MAX) return [joined];
  return details.map((each) => clipped(prefix + each, LINE_LENGTH_MAX));
}

function detailsOf({ notes: own = [], repeats, laterResponse = '', isWitness }: Step): readonly string[] {
  // The response to a step of the witness is shown anyway.
  const isNews = own.length === 0 && !isWitness && !/^(OK|QUEUED)?$/.test(laterResponse);
  const notes = isNews ? [`later response: ${laterResponse}`] : own;
  if (repeats === undefined) return notes;
  const last = repeats.last === undefined ? '' : `, last as ${repeats.last}`;
  const again = `${plural(repeats.count, 'more time')} until ${moment(repeats.untilMs * 1e6)}${last}`;
  return [...notes, again];
}

function clipped(text: string, lengthMax: number): string {
  if (text.length <= lengthMax) return text;
  const tail = Math.ceil(lengthMax * TAIL_RATIO);
  return `${text.slice(0, lengthMax - tail - 1)}…${text.slice(-tail)}`;
}
