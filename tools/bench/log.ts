/**
 * Scaling of the `log` checker. Producers and consumers use four keys, some in transactions and some in a
 * consumer group. At the end everything is read from the start. Measured in a separate process, after a
 * warm-up.
 */
import { log } from '../../checkers/log/index.ts';
import logWorkload from '../../workloads/log.ts';
import { LogService } from '../../workloads/testing/log-service.ts';
import type { Bench } from './main.ts';
import { CONCURRENCY, GROWTH_ABOUT, growth, type Load } from './shared/growth.ts';
import { answer, type Figures, measureInSubprocess } from './shared/subprocess.ts';

const OPTIONS = { concurrency: CONCURRENCY, nodeCount: 5, opsPerKey: 100, keyCount: 0 };

/** A restarted consumer reads everything again. Keep that rare, or the history grows quadratically. */
const POLLED_MAX = 4;

function load(): Load {
  const service = new LogService(undefined, POLLED_MAX);
  return {
    checker: log(),
    generator: logWorkload.generator(OPTIONS),
    final: logWorkload.finalGenerator!(OPTIONS),
    answer: (op, _timeNs, process) => service.respond(op, process),
  };
}

const measured = (): Figures => growth(load);

const logBench: Bench = {
  about: GROWTH_ABOUT,
  measure: async () => [
    { what: 'four keys', figures: measureInSubprocess(import.meta.url, null, ['--max-old-space-size=8192']) },
  ],
};

export default logBench;

answer(import.meta.url, measured);
