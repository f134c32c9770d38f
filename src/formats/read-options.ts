/** The options that say how a history file is read. */
import type { FormatName } from './detection.ts';
import type { FieldMapping } from './field-names.ts';
import type { KeyTuplesOption } from './key-tuples.ts';
import type { OutcomeMapping } from './outcome-words.ts';
import type { TimeUnit } from './times.ts';

export const TIME_POINTS = ['decimal', 'thousands'] as const;
export type TimePointsOption = (typeof TIME_POINTS)[number];

/** Options of `readHistory`. */
export interface ReadOptions {
  /** Detected by default. */
  readonly format?: FormatName;
  /** Whether values are [key value] tuples of independent keys; by default, only if that is unambiguous. */
  readonly keyTuples?: KeyTuplesOption;
  /** Use the order of operations as time; by default, only if there are no times. */
  readonly ignoreTimes?: boolean;
  /** Order events by their times, whatever the order of the lines. */
  readonly sortByTime?: boolean;
  /** Whether calls without a start and an end ran one after another, also those of different clients. */
  readonly sequential?: 'yes' | 'no';
  /** The unit of numeric times; inferred by default. */
  readonly timeUnit?: TimeUnit;
  /** Whether a time such as `1.100` in a CSV file has a decimal point or a thousands separator. */
  readonly timePoints?: TimePointsOption;
  /** The file's names for fields, such as `{ value: 'val', key: 'request.id' }`. */
  readonly fields?: FieldMapping;
  /** Fields that bear on no verdict, such as `meta.status`. */
  readonly ignoreFields?: readonly string[];
  /** The meaning of the file's words for outcomes, such as `{ busy: 'fail' }`. */
  readonly outcomes?: OutcomeMapping;
  /** Bytes that are read at a time. */
  readonly chunkBytes?: number;
}

export interface MappingOptions extends ReadOptions {
  /**
   * The names that `check` will give to the file's functions, which say what their arguments and results are.
   */
  readonly functions?: Readonly<Record<string, string>>;
}
