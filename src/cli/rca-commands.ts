/** `shrink`, `explain`, `debug`, `keep` and `bisect` as --help shows them. */
import type { CommandSpec } from './command.ts';
import {
  EXIT_CODES,
  GENERAL_OPTIONS,
  MODULE_OPTION,
  RUN_DOC,
  RUNS_OPTION,
} from './options/common-options.ts';
import type { OptionSpecs } from './options/option.ts';

const positionals = { run: RUN_DOC };

const RERUN_OPTIONS = {
  anomaly: { takes: 'TYPE', doc: "Follow this one of the run's anomalies (default: the most severe)" },
  budget: { takes: 'TIME', doc: 'Time budget (default: 300s; 600s for a run on a real deployment)' },
  jobs: { short: 'j', takes: 'N', doc: 'Simulated runs at a time (default: one per core)' },
  ...MODULE_OPTION,
  ...RUNS_OPTION,
} as const satisfies OptionSpecs;

export const shrink: CommandSpec = {
  name: 'shrink',
  stopsGracefully: true,
  positionals,
  summary: 'Find the smallest run that fails in the same way',
  groups: {
    'Shrink:': { ...RERUN_OPTIONS, 'no-report': { doc: 'Skip the HTML report of the shrunk run' } },
    'General:': GENERAL_OPTIONS,
  },
  epilogue: `Examples:
  faultline soak raft --bug old-term-commit && faultline shrink latest
      from hundreds of operations and dozens of faults to the few that matter
  faultline test runs/latest/shrunk.json
      reproduce the shrunk run from a file that fits in a bug report, or check a fix

In the simulator, an interrupted shrink resumes, and the outcome does not depend on --jobs.
A real run is shrunk by reruns, to a file for "test --schedule" with its reproduction rate.
${EXIT_CODES}`,
  load: async () => (await import('./commands/shrink.ts')).shrink,
};

export const explain: CommandSpec = {
  name: 'explain',
  stopsGracefully: true,
  positionals,
  summary: 'Shrink a failing run, and find its cause by experiment',
  groups: { 'Explain:': RERUN_OPTIONS, 'General:': GENERAL_OPTIONS },
  epilogue: `Examples:
  faultline explain latest
      what happened, in a few sentences, and then which faults the failure needs

In the simulator, each counterfactual is rerun with the same prefix and different latencies.
A real run is explained in the simulator if its failure occurs there too; otherwise it is rerun
with and without its faults, and the logs are compared.
${EXIT_CODES}`,
  load: async () => (await import('./commands/explain.ts')).explain,
};

export const debug: CommandSpec = {
  name: 'debug',
  positionals: { run: 'Directory or name of a simulated run, "latest", or a shrunk.json' },
  takesCommand: true,
  summary: 'Stop a simulated run, for a debugger, a command or its disks',
  groups: {
    'Debug:': {
      op: { takes: 'N', doc: 'Stop at this index of the history (default: at the first violation)' },
      at: { takes: 'TIME', doc: 'Stop at this virtual time' },
      node: { takes: 'NODE', doc: 'Stop only on this node; write only its disk' },
      port: { takes: 'N', doc: 'Port of the inspector on 127.0.0.1 (default: 9229; 0 picks one)' },
      disk: { takes: 'DIR', doc: 'Start no debugger, but write the disks into this new directory' },
      exec: { takes: 'NODE', doc: 'Start no debugger, but run the command after "--" on this node' },
      timeout: { takes: 'TIME', doc: 'Virtual time after which that command is killed (default: 60s)' },
      ...MODULE_OPTION,
      ...RUNS_OPTION,
    },
    'General:': GENERAL_OPTIONS,
  },
  epilogue: `Examples:
  faultline debug runs/latest/shrunk.json
      wait for VS Code or Chrome, and stop in your code at the first violation
  faultline debug latest --op 166 --node n1
      stop where n1 starts to handle that operation
  faultline debug latest --at 2.5 --disk disks
      the files of every node at 2.5 s, in disks/n1 and so on
  faultline debug latest --at 2.5 --exec n1 -- sh -c 'ls -l; tail server.log'
      run a command on n1 at 2.5 s, in its data directory

Virtual time stands still while the run is paused. With --exec the servers keep running, without load or
further faults, and the exit code is the command's, or 124 after the timeout.
${EXIT_CODES}`,
  load: async () => (await import('./commands/debug.ts')).debug,
};

export const keep: CommandSpec = {
  name: 'keep',
  stopsGracefully: true,
  positionals: { run: 'Directory or name of a simulated run, "latest", or the file of a shrunk run' },
  summary: 'Keep a failure as a regression, for a suite or for vitest',
  groups: {
    'Keep:': {
      out: { takes: 'FILE', doc: 'The .json file to write (default: a new one in regressions/)' },
      vitest: { doc: 'Also write a vitest test beside it' },
      ...RERUN_OPTIONS,
      budget: { takes: 'TIME', doc: 'Time for shrinking, if the run is not shrunk yet (default: 300s)' },
    },
    'General:': GENERAL_OPTIONS,
  },
  epilogue: `Examples:
  faultline keep latest --out regressions/lost-write.json
      shrink the run, and count how many of its variants fail
  faultline test regressions/lost-write.json
      after the fix: "0 of 60 variants fail; 22 did before"

Exit code 0 means that the regression was written, and 2 that too few of its variants fail to tell a fix
from chance.`,
  load: async () => (await import('./commands/keep.ts')).keep,
};

export const bisect: CommandSpec = {
  name: 'bisect',
  stopsGracefully: true,
  positionals,
  summary: 'Find the commit and the hunks that introduced a failure',
  groups: {
    'Bisect:': {
      good: { takes: 'REV', doc: 'A commit without the failure (required)' },
      bad: { takes: 'REV', doc: 'A commit with it (default: that of the run, or else your checkout)' },
      build: {
        takes: 'COMMAND',
        doc: 'Builds a revision (default: npm run build, if there is such a script)',
      },
      keep: { list: true, takes: 'PATHS', doc: 'Take these from your checkout in every revision' },
      ...RERUN_OPTIONS,
      budget: { takes: 'TIME', doc: 'Time for reruns per revision (default: 30s)' },
    },
    'General:': GENERAL_OPTIONS,
  },
  epilogue: `Examples:
  faultline bisect latest --good v1.2
      the first commit since v1.2 that fails like this simulated run, and the hunks that matter
  faultline bisect latest --good main~40 --build "npm ci && npm run build" --keep chaos
      each revision with its own dependencies, and today's tests

Revisions are built in a temporary git worktree; those that do not build are skipped.
${EXIT_CODES}
Exit code 1 means that a commit was identified, and 2 that the result is uncertain.`,
  load: async () => (await import('./commands/bisect.ts')).bisect,
};
