/** Exports a history for other tools, as a stream of text chunks. */
import { BadInputError } from '../core/errors.ts';
import type { History } from '../core/history/history.ts';
import type { Op } from '../core/history/op.ts';
import { unknownName } from '../core/nearest.ts';
import { OpEncoder } from '../store/op-line.ts';
import { ednLine } from './edn-writer.ts';

export type ExportFormat = 'edn' | 'jsonl' | 'otlp';

const EXPORT_FORMATS: readonly ExportFormat[] = ['edn', 'jsonl', 'otlp'];
const PIECE_CHARS = 64 * 1024;

/** The format of that name; throws `BadInputError`. */
export function exportFormatNamed(name: string): ExportFormat {
  const known = EXPORT_FORMATS.find((each) => each === name);
  if (known !== undefined) return known;
  throw new BadInputError('unknown-name', unknownName('format of export', name, EXPORT_FORMATS));
}

/** One line per event, in chunks of complete, newline-terminated lines. */
export function* exportedText(history: History, format: Exclude<ExportFormat, 'otlp'>): Generator<string> {
  const encoder = new OpEncoder();
  const lineOf = format === 'edn' ? ednLine : (op: Op) => encoder.line(op);
  let piece = '';
  for (const op of history) {
    piece += lineOf(op);
    if (piece.length < PIECE_CHARS) continue;
    yield piece;
    piece = '';
  }
  if (piece !== '') yield piece;
}
