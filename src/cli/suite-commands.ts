/** `suite` and `merge` as --help shows them. */
import type { CommandSpec } from './command.ts';
import { EXIT_CODES, GENERAL_OPTIONS, RESULTS_OPTION, RUNS_OPTION } from './options/common-options.ts';
import type { OptionSpecs } from './options/option.ts';

const OUTCOME_OPTIONS = {
  out: { takes: 'DIR', doc: 'Output directory (default: a new one in runs/suites)' },
  previous: {
    takes: 'DIR',
    doc: 'Suite directory whose history to continue (default: the latest in runs/suites)',
  },
  ...RESULTS_OPTION,
  ...RUNS_OPTION,
} as const satisfies OptionSpecs;

export const suite: CommandSpec = {
  name: 'suite',
  stopsGracefully: true,
  positionals: { file: 'YAML file of the suite; see docs/reference/suites.md' },
  summary: 'Run a matrix of targets, workloads and faults, and compare with the previous run',
  groups: {
    'Suite:': {
      jobs: {
        short: 'j',
        takes: 'N',
        doc: 'Runs at a time (default: one per core on sim, and up to 8 on docker)',
      },
      budget: {
        takes: 'TIME',
        doc: 'Time for all seeds, in place of the budget in the file; shrinking takes extra time',
      },
      resume: { doc: 'Resume the latest interrupted run of this suite, if any' },
      night: {
        takes: 'NAME',
        doc: 'What the seeds derive from (default: commit and date); the same name gives the same seeds',
      },
      bisect: { doc: 'Bisect each new failure from its last green commit' },
      shard: { takes: 'I/N', doc: 'Run one part of N, as in 2/4; "faultline merge" combines them' },
    },
    'Outcome:': OUTCOME_OPTIONS,
    'General:': GENERAL_OPTIONS,
  },
  epilogue: `Examples:
  faultline suite nightly.yaml
      new seeds every night; new failures come first, shrunk, with their reproduce commands
  faultline suite nightly.yaml --shard 2/4 --night "$GITHUB_SHA-$GITHUB_RUN_ID" --out shard-2
      the second of four machines
  faultline suite nightly.yaml --results junit.xml,github
      in a CI job: a JUnit test per test case, and the page as its summary

${EXIT_CODES}
Exit code 255 means that some runs could not be made and none was invalid.`,
  load: async () => (await import('./commands/suite.ts')).suite,
};

export const merge: CommandSpec = {
  name: 'merge',
  positionals: { shards: 'Directories of all shards of a suite' },
  takesMany: true,
  summary: 'Merge the shards of a suite into one outcome and page',
  groups: { 'Outcome:': OUTCOME_OPTIONS, 'General:': GENERAL_OPTIONS },
  epilogue: `Examples:
  faultline merge shard-1 shard-2 shard-3 shard-4 --out night
      the same page as from one machine; a missing shard is reported, and the rest is checked

${EXIT_CODES}`,
  load: async () => (await import('./commands/suite.ts')).merge,
};
