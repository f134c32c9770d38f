/** How many bugs a soak finds, and how fast their failures are shrunk and explained. */
import type { Figure, Section, Step } from '../figure.ts';

/** The row that `summaryOf` adds to a benchmark's cases. */
function summaryRow(label: string): RegExp {
  return new RegExp(`^${label}: count or median of (?<cases>\\d+)$`);
}

/** The number of cases that have a flag, with the number that should have it. */
function caseCount(label: string, summary: string, flag: string, min?: number): Figure {
  const goals = min === undefined ? [] : [{ text: String(min), of: flag, min }];
  return { label, row: summaryRow(summary), text: `{${flag}} of {cases}`, goals };
}

const published: Section = {
  name: 'published',
  title: 'Published bugs',
  method:
    'Each bug of a third-party library gets one default soak in the simulator, for up to 90 CPU seconds. ' +
    'The search was not tuned on the held-out bugs.\n' +
    'A fixed version that fails shows a false alarm or another bug.',
  steps: [
    {
      bench: 'published-bugs',
      part: 'search,fixed',
      minutes: 90,
      figures: [
        caseCount('Bugs found', 'search', 'isFound', 16),
        caseCount('Held-out bugs found', 'search, held out', 'isFound', 6),
        caseCount('Fixed versions that fail in one of 50 seeds', 'fixed', 'isFailing'),
      ],
    },
  ],
};

const publishedReal: Section = {
  name: 'published-real',
  title: 'Published bugs on real deployments',
  method:
    'Each bug gets one default soak on Compose, for up to five minutes. ' +
    'Its shrunk simulated failure gets three runs of `replay --on netns`.',
  steps: [
    // The goal is two thirds of the 16 bugs that the simulator should find.
    {
      bench: 'published-bugs',
      part: 'compose',
      minutes: 80,
      figures: [caseCount('Bugs found on Compose', 'compose', 'isFound', 11)],
    },
    // The goal is eight failures in ten.
    {
      bench: 'published-bugs',
      part: 'transfer',
      minutes: 80,
      figures: [caseCount('Failures that reproduce', 'transfer', 'isReproduced', 16)],
    },
  ],
};

/** `detection` stores nothing by itself, so each subject is a step. */
function detectionStep(subject: string, label: string, others: readonly Figure[] = []): Step {
  return {
    bench: 'detection',
    env: { FAULTLINE_ROWS: `^${subject}` },
    minutes: 6,
    figures: [{ label, row: `all of ${subject}`, text: '{found} of {mistakes}' }, ...others],
  };
}

const mistakes: Section = {
  name: 'mistakes',
  title: 'Mistakes found within a CPU-minute',
  method:
    'Each mistake in a program of `test/fixtures` gets one default soak in the simulator, without ' +
    'invariants.\n**Only the blind subjects predict what the search finds in your system**, because it ' +
    'was tuned on the others.',
  steps: [
    ...['quorum', 'work-queue'].map((name) => detectionStep(name, `\`${name}\`, blind`)),
    ...['primary-backup', 'consensus'].map((name) => detectionStep(name, `\`${name}\``)),
    detectionStep('services', 'Small services'),
    ...['payments', 'helpdesk', 'warehouse'].map((name) =>
      detectionStep(name, `\`${name}\``, [
        {
          label: `\`${name}\` without a mistake`,
          row: `${name} correct`,
          text: '{seedsPerCpuMinute} seeds, {falseAlarms} invalid; {downPercent} % downtime under faults',
          goals: [{ text: 'No false alarm', of: 'falseAlarms', max: 0 }],
        },
      ]),
    ),
  ],
};

const docker: Section = {
  name: 'docker',
  title: 'Planted bugs on Docker',
  method:
    'Three planted bugs of each system except `lab`, drawn by a hash, get a soak of two minutes each. ' +
    'Each correct system gets ten minutes.',
  steps: [
    {
      bench: 'docker-bugs',
      part: 'bugs',
      minutes: 45,
      figures: [caseCount('Bugs found', 'bugs', 'isFound', 21)],
    },
    {
      bench: 'docker-bugs',
      part: 'correct',
      minutes: 100,
      figures: [caseCount('Correct systems that are valid', 'systems', 'isValid', 10)],
    },
  ],
};

const explain: Section = {
  name: 'explain',
  title: 'Explaining a failure',
  method:
    'The table gives the CPU time of one `explain latest --jobs 1`, until its conclusion about the minimal ' +
    'run, within a budget of 150 s. Shrinking was tuned on these failures.',
  steps: [
    {
      bench: 'shrink',
      part: 'services',
      minutes: 7,
      figures: [
        {
          label: 'The median of five mistakes in services with databases',
          row: 'median of the services',
          text: '{cpuS} s',
        },
      ],
    },
    {
      bench: 'shrink',
      part: 'compose',
      minutes: 3,
      figures: [{ label: 'The Compose example', row: 'the Compose example', text: '{cpuS} s' }],
    },
  ],
};

const shrinking: Section = {
  name: 'shrinking',
  title: 'Shrinking and fault localization',
  method:
    'One planted bug of each bundled system, chosen by a hash, gets 120 CPU seconds to shrink. Each mistake ' +
    'in a Node program gets as long to find a suspect.\n' +
    'Conditions switch those mistakes on, so they are easier than real bugs.',
  steps: [
    {
      bench: 'shrink',
      part: 'planted',
      env: { BENCH_CASES: '10' },
      minutes: 5,
      figures: [
        {
          label: 'Medians of the shrunk failures',
          row: summaryRow('planted bugs'),
          text: 'Faults: {faults}; operations: {operations}; CPU seconds: {cpuSeconds}',
        },
        caseCount('Failures that become minimal', 'planted bugs', 'isMinimal'),
        caseCount('Shrunk failures that also fail without the bug', 'planted bugs', 'isFalseAlarm'),
      ],
    },
    {
      bench: 'node-suspects',
      minutes: 20,
      figures: [
        caseCount('Mistakes that get a suspect', 'all', 'isShown'),
        caseCount('Mistakes whose own line is a suspect', 'all', 'isRight'),
      ],
    },
  ],
};

export const BUG_SECTIONS: readonly Section[] = [
  published,
  publishedReal,
  mistakes,
  docker,
  explain,
  shrinking,
];
