/** The options that say how a history file is read. */
import type { FieldMapping } from './field-names.ts';
import type { KeyTuplesOption } from './key-tuples.ts';
import type { OutcomeMapping } from './outcome-words.ts';
import type { TimeUnit } from './times.ts';

export const TIME_POINTS = ['decimal', 'thousands'] as const;
export type TimePointsOption = (typeof TIME_POINTS)[number];

/** What the user says about the meaning of a file's records. */
export interface LayoutOptions {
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
}

export interface MappingOptions extends LayoutOptions {
  /**
   * The names that `check` will give to the file's functions, which say what their arguments and results are.
   */
  readonly functions?: Readonly<Record<string, string>>;
}
