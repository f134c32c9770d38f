/** The schema of suite files. It validates them, and `docs/suite.schema.json` is generated from it. */
import * as v from 'valibot';
import { duration, flag, integerFrom, strictFields, text } from '../../core/schema.ts';
import { optionFields } from '../options/config-file.ts';
import { KUBERNETES_OPTIONS } from '../options/kubernetes-options.ts';
import { FAULT_OPTIONS, LOAD_OPTIONS, TARGET_OPTIONS } from '../options/scenario-options.ts';

function field<S extends v.GenericSchema>(schema: S, doc: string) {
  return v.optional(v.pipe(schema, v.description(doc)));
}

function oneOrMore<S extends v.GenericSchema>(item: S, expected: string) {
  return v.union([text, v.pipe(v.array(item), v.minLength(1, expected))], expected);
}

const names = oneOrMore(text, 'a name or a list of names');

/** The other fields of a test are options of `faultline soak`, under the same names. */
const TEST_OPTIONS = Object.fromEntries(
  Object.entries({ ...TARGET_OPTIONS, ...LOAD_OPTIONS, ...FAULT_OPTIONS, ...KUBERNETES_OPTIONS }).filter(
    ([name]) =>
      ![
        'workload',
        'nemesis',
        'nemeses',
        'on',
        'seed',
        'branch',
        'earlier-recovery',
        'rounds',
        'prepare-for',
        'netns',
        'schedule',
      ].includes(name),
  ),
);

const MATRIX_FIELDS = {
  name: field(text, 'Distinguishes the columns of this test from those of other tests'),
  targets: v.pipe(names, v.description('Bundled targets or paths of your own; all: every bundled target')),
  except: field(names, 'Targets to exclude'),
  workloads: field(names, 'Workloads (default: all that the target supports)'),
  nemeses: field(
    oneOrMore(names, 'a list whose items are names or lists of names'),
    'Columns of the matrix: a fault, a group, or a list of them; random (default): chosen for each seed',
  ),
  nemesis: field(names, 'In place of nemeses: a single column with these faults together, as with --nemesis'),
  on: field(
    names,
    'Deployments (default: sim, or as for "faultline test" if a server is not a Node program)',
  ),
  seeds: field(integerFrom(1), 'Seeds per test case (default: 100; with a budget, as many as fit)'),
};

const TEST = strictFields(
  { ...MATRIX_FIELDS, ...(optionFields(TEST_OPTIONS) as Record<never, never>) },
  { expected: 'a map, as in "- { targets: raft, seeds: 20 }"' },
);

export type TestFields = v.InferInput<typeof TEST>;

const REGRESSION = 'the path of a shrunk run, or a command "faultline test …"';

const ACKNOWLEDGEMENT = strictFields(
  {
    failure: v.pipe(text, v.description('The signature of the failure, as the suite prints it')),
    reason: v.pipe(text, v.description('Why it is accepted for now, such as a link to its issue')),
  },
  { expected: 'a map, as in "- { failure: SIGNATURE, reason: TEXT }"' },
);

export const SUITE_SCHEMA = strictFields(
  {
    name: field(text, 'Name of the suite (default: the file name)'),
    budget: field(duration('above 0'), 'Time for all runs together, as in 30m, not counting shrinking'),
    shrink: field(
      duration('at least 0'),
      'Time limit for shrinking a failure (default: 60s); 0: do not shrink',
    ),
    'fail-fast': field(flag, 'Stop at the first failure that is not known (default: false)'),
    regressions: field(
      v.array(v.pipe(v.string(REGRESSION), v.minLength(1, REGRESSION))),
      'Run first: files of shrunk runs (* matches any name), and commands "faultline test …"',
    ),
    acknowledged: field(
      v.array(ACKNOWLEDGEMENT),
      'Known failures, which are reported but do not fail the suite',
    ),
    tests: field(v.array(TEST), 'What to run: each test is a matrix'),
  },
  { expected: 'a map, as in "tests: [{ targets: all, seeds: 20 }]"' },
);
