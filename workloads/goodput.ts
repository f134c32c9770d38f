/**
 * A database that can be overloaded, and whatever stands in front of it. Clients wait for a moment and go
 * away; more urgent ones than others. When the database is slow, some must be turned away at once, or it
 * works only for those that have gone.
 */
import { goodput as goodputChecker } from '../checkers/goodput.ts';
import {
  type Context,
  concat,
  type GeneratorLike,
  type Invocation,
  onThreads,
  sleep,
  type Workload,
  type WorkloadOptions,
} from '../src/index.ts';
import { restsBefore } from './shared/rest.ts';
import { usualCheckers } from './shared/usual-checkers.ts';

const PATIENCE_MS = 100;
const PRIORITIES = 3;
const REST_NS = 3e9;

function query({ random }: Context): Invocation {
  return { f: 'query', value: { priority: random.int(PRIORITIES), patienceMs: PATIENCE_MS } };
}

/** When all is quiet, one client after the other asks, and none may be turned away. */
function atRest({ concurrency, nodeCount }: WorkloadOptions): GeneratorLike {
  const value = { priority: 0, patienceMs: PATIENCE_MS, alone: true };
  const asked = Array.from({ length: Math.min(concurrency, nodeCount) }, (_, own) =>
    onThreads((thread) => thread === own, [{ f: 'query', value }]),
  );
  return concat(
    onThreads((thread) => thread === 0, sleep(REST_NS)),
    ...asked,
  );
}

const goodput: Workload = {
  name: 'goodput',
  summary: 'a database that is asked for more than it can do works for those who still wait',
  operations: [
    {
      f: 'query',
      takes:
        '{priority, patienceMs}: 0 is the most urgent; how long the client waits. With alone: true nobody else asks',
      gives: '{life, served}: which life of the database did it, and how many it has done in that one',
      doc:
        'Asks the database for something that changes nothing. Turned away is `fail`; a client that has gone without an ' +
        'answer is `info`.',
    },
  ],
  generator: () => query,
  finalGenerator: atRest,
  isFair: restsBefore('alone', REST_NS),
  checkers: (options) => [goodputChecker(), ...usualCheckers(options)],
};

export default goodput;
