/**
 * Is the cost of `log` linear? Producers and consumers of four keys, some of them in transactions, some as
 * members of a group; at the end all is read from the beginning. Measured in a process of its own, after a
 * check that warms up.
 */
import { log } from '../checkers/log/index.ts';
import logWorkload from '../workloads/log.ts';
import { LogService } from '../workloads/testing/log-service.ts';
import type { Bench } from './main.ts';
import { answer, type Figures, measuredApart } from './shared/apart.ts';
import { CONCURRENCY, GROWTH_ABOUT, growth, type Load } from './shared/growth.ts';

const OPTIONS = { concurrency: CONCURRENCY, nodeCount: 5, opsPerKey: 100, keyCount: 0 };

/** A consumer that begins anew reads all again: few at a time, or histories outgrow their operations. */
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
    { what: 'four keys', figures: measuredApart(import.meta.url, null, ['--max-old-space-size=8192']) },
  ],
};

export default logBench;

answer(import.meta.url, measured);
