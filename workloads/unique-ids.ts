/** Unique ids: every thread generates ids continuously, and no two may be equal. */
import { uniqueIds } from '../checkers/unique-ids/index.ts';
import type { Workload } from '../src/index.ts';
import { standardCheckers } from './shared/standard-checkers.ts';

const uniqueIdsWorkload: Workload = {
  name: 'unique-ids',
  summary: 'every generated id is unique',
  operations: [
    {
      f: 'generate',
      access: 'write',
      takes: 'null',
      gives: 'an id: any value but null',
      doc: 'Returns an id that was never returned before, by any node, even across restarts.',
    },
  ],
  generator: () => () => ({ f: 'generate', value: null }),
  checkers: (options) => [uniqueIds(), ...standardCheckers(options)],
};

export default uniqueIdsWorkload;
