/**
 * Scaling of the `crdt` checker. Two counters, two sets and two registers are updated and read at five
 * replicas, which receive each other's updates with a delay. Measured in a separate process, after a warm-up.
 */
import { crdt } from '../../checkers/crdt/index.ts';
import { crdtTypeOf } from '../../checkers/crdt/types.ts';
import crdtWorkload from '../../workloads/crdt.ts';
import { GeoStore } from '../../workloads/testing/geo-store.ts';
import type { Bench } from './main.ts';
import { CONCURRENCY, GROWTH_ABOUT, growth, type Load } from './shared/growth.ts';
import { answer, type Figures, measureInSubprocess } from './shared/subprocess.ts';

const OPTIONS = { concurrency: CONCURRENCY, nodeCount: 5, opsPerKey: 100, keyCount: 0, recoveryS: 1 };

function load(): Load {
  const store = new GeoStore({ replicas: OPTIONS.nodeCount });
  return {
    checker: crdt({ type: crdtTypeOf, convergenceMs: 1000 }),
    generator: crdtWorkload.generator(OPTIONS),
    finalOf: (history) => crdtWorkload.finalGenerator!(OPTIONS, history),
    answer: (op, timeNs, process) => store.respond(op, process, timeNs),
  };
}

const measured = (): Figures => growth(load);

const crdtBench: Bench = {
  about: GROWTH_ABOUT,
  measure: async () => [
    { what: 'all types', figures: measureInSubprocess(import.meta.url, null, ['--max-old-space-size=8192']) },
  ],
};

export default crdtBench;

answer(import.meta.url, measured);
