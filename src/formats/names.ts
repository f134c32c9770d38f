/** The names of the history formats. `--help` lists them, and must not have to load their parsers. */

const NAMES = [
  'etcd',
  'dbcop',
  'porcupine-json',
  'jsonl',
  'elle-json',
  'plume',
  'awdit',
  'jepsen-log',
  'elle-cycle',
  'call-log',
  'csv',
  'porcupine-kv',
  'edn',
] as const;

/** The name of a history format that `readHistory` reads. */
export type FormatName = (typeof NAMES)[number];

/** In detection order. */
export const FORMAT_NAMES: readonly FormatName[] = NAMES;
