/** Options that several commands share. */
import type { OptionSpecs } from './option.ts';

export const EXIT_CODES =
  'Exit codes: 0 valid, 1 invalid, 2 unknown, 254 bad arguments, 255 faultline itself failed.';

export const TIME_DOC = 'TIME is a duration such as 500ms, 90s, 10m or 1h30m. A bare number is in seconds.';

export const RUN_DOC = 'Directory, name or report of a stored run, or "latest"';

/** Every command has these. */
export const GENERAL_OPTIONS = {
  json: { doc: 'Print one JSON object on standard output, and nothing else there' },
  debug: { doc: 'Show stack traces with errors' },
  help: { short: 'h', doc: 'Show the common options, and examples' },
  'help-all': { doc: 'Show every option' },
} as const satisfies OptionSpecs;

export const RUNS_OPTION = {
  runs: { takes: 'DIR', doc: 'Where runs are stored (default: runs)' },
} as const satisfies OptionSpecs;
export const MODULE_OPTION = {
  module: {
    list: true,
    takes: 'FILES',
    doc: 'Load these in place of the modules that the stored run names (default: only from the current project)',
  },
} as const satisfies OptionSpecs;
export const CONFIG_OPTION = {
  config: { takes: 'FILE', doc: 'YAML with these options by their long names; the command line wins' },
} as const satisfies OptionSpecs;

export const VERBOSE_OPTION = {
  verbose: {
    doc: 'Also print every check and witness, the statistics, coverage, and what was learned of an API',
  },
} as const satisfies OptionSpecs;

/** For every command that reaches a verdict. */
export const RESULTS_OPTION = {
  results: {
    list: true,
    takes: 'FILES',
    doc: 'Also write the outcome to these: .xml is JUnit, .md Markdown, .json as --json; github annotates the job',
  },
} as const satisfies OptionSpecs;
