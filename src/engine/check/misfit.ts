/** Explains why no checker fits a history, with the first operation that does not fit. */
import type { Catalog } from '../../catalog.ts';
import { BadInputError } from '../../core/errors.ts';
import { History } from '../../core/history/history.ts';
import { usualFunction } from '../../formats/vocabulary.ts';
import { excerpt } from '../../store/line-error.ts';
import { displayName } from '../../text/format.ts';
import type { LoadedHistory } from '../history-source.ts';
import { clientFs, FS_SHOWN_MAX, fittingNames } from './checker-selection.ts';

const EXAMPLES_MAX = 3;
/** The checkers sample no more events than these for their suggestions. */
const PREFIX_MAX = 20_000;
const RENAME = 'or rename functions with --functions OLD=NEW';
const TXN_NEEDS =
  'The transaction checkers need reads, and writes whose values are unique for each key. ' +
  'Without those, --model multi-register checks strict serializability, if each write has the value it stored';

interface Misfit {
  readonly index: number;
  /** The checkers that fit the events before it. */
  readonly checkers: readonly string[];
}

export async function noCheckerError(subject: LoadedHistory, catalog: Catalog): Promise<BadInputError> {
  const { history } = subject;
  const fs = clientFs(history);
  const problem = `no checker is known to fit the operations ${fs.slice(0, FS_SHOWN_MAX).map(displayName).join(', ')}`;
  const examples = fs.slice(0, EXAMPLES_MAX).map((f) => exampleOf(history, f));
  const texts = examples.map((index) => eventText(history, index));
  const needs = texts.some((each) => /^txn \[\["[rw]",/.test(each)) ? `. ${TXN_NEEDS}` : '';
  const misfit = await firstMisfit(subject, catalog);
  const index = misfit?.index ?? Math.min(...examples);
  const position = subject.positionOf?.(index) ?? `operation ${index}`;
  // Without a known update, such as an append, the reads that saw it would be anomalies.
  const skip =
    usualFunction(history.fAt(index)) === undefined
      ? 'skip a function that has no effect with --outcomes NAME=skip'
      : 'name a model with --model';
  const advice = needs || `; ${skip}, ${RENAME}`;
  // If not even the first read fits, removing the reads would leave nothing to check.
  const isFirstRead = history.fAt(index) === 'read' && index <= exampleOf(history, 'read');
  const detail =
    misfit === undefined || isFirstRead
      ? ` with values such as ${texts.join(', ')}${needs}; name one with --checker (see "faultline list checkers"), ${RENAME}`
      : `: the earlier ones fit ${misfit.checkers.join(', ')}, but ${eventText(history, index)} does not${advice}`;
  return new BadInputError('no-checker', `${position}: ${problem}${detail}`);
}

/** Finds a long prefix that some checker fits, and then the end of that fit by bisection. */
async function firstMisfit(subject: LoadedHistory, catalog: Catalog): Promise<Misfit | undefined> {
  const fitOf = async (length: number): Promise<Misfit | undefined> => {
    const history = History.of(Array.from({ length }, (_, i) => subject.history.op(i)));
    const checkers = await fittingNames({ ...subject, history }, catalog);
    return checkers.length === 0 ? undefined : { index: length, checkers };
  };
  let tooLong = subject.history.length;
  let fit: Misfit | undefined;
  while (fit === undefined) {
    const length = Math.min(PREFIX_MAX, Math.floor(tooLong * 0.75));
    if (length < 2) return undefined;
    fit = await fitOf(length);
    if (fit === undefined) tooLong = length;
  }
  while (tooLong - fit.index > 1) {
    const middle: number = (fit.index + tooLong) >>> 1;
    const longer = await fitOf(middle);
    if (longer === undefined) tooLong = middle;
    else fit = longer;
  }
  return fit;
}

/** The index of the function's first success, or else of its first invocation. */
function exampleOf(history: History, f: string): number {
  let example = -1;
  for (let i = 0; i < history.length; i++) {
    if (history.fAt(i) !== f) continue;
    if (history.typeAt(i) === 'ok') return i;
    if (example < 0) example = i;
  }
  return example;
}

function eventText(history: History, index: number): string {
  return `${displayName(history.fAt(index))} ${excerpt(JSON.stringify(history.valueAt(index)))}`;
}
