/**
 * Exactly-once effects, as for jobs, payments or stream records. Every submission has a unique id. Some
 * are sent again, as by a client that got no response, and some retries overlap the first attempt. A final
 * read returns all effects.
 */
import { exactlyOnce } from '../checkers/exactly-once/index.ts';
import { type Invocation, renumbered, valuesOf, type Workload } from '../src/index.ts';
import { retried } from './shared/retried.ts';
import { standardCheckers } from './shared/standard-checkers.ts';
import { submissions } from './shared/submissions.ts';

/** The final read is retried once a second until it succeeds. */
const READ_GAP_NS = 1e9;
const READS_MAX = 60;

const READ: Invocation = { f: 'effects', value: null };

const effects: Workload = {
  name: 'effects',
  summary: 'a submission takes effect exactly once, however often it is retried',
  operations: [
    {
      f: 'submit',
      access: 'write',
      takes: 'an integer id',
      gives: 'the same',
      doc:
        'Takes effect exactly once if it succeeds. A duplicate id succeeds without a further effect. A ' +
        'failed submission never takes effect.',
    },
    {
      f: 'effects',
      access: 'read',
      takes: 'null',
      gives: 'an id or [id, count] for each effect, in order of acceptance',
      doc: 'Returns all effects, including those of every submission acknowledged before the read.',
    },
  ],
  generator: ({ repeats }) => submissions(repeats !== false),
  finalGenerator: () => retried(READ, { gapNs: READ_GAP_NS, attemptsMax: READS_MAX }),
  hasRepeatableFinalReads: true,
  simplifiers: [renumbered(valuesOf('submit'))],
  checkers: (options) => [exactlyOnce(), ...standardCheckers(options)],
};

export default effects;
