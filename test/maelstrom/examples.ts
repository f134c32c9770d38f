/** The example nodes, with the options under which each is tested. */
import { fileURLToPath } from 'node:url';

export const EXAMPLES = fileURLToPath(new URL('../../examples/maelstrom', import.meta.url));

/** Workload, and the file in `js/`. */
export const CORRECT = [
  ['echo', 'echo.mjs'],
  ['unique-ids', 'unique-ids.mjs'],
  ['broadcast', 'broadcast.mjs'],
  ['g-set', 'g-set.mjs'],
  ['g-counter', 'counter.mjs'],
  ['pn-counter', 'counter.mjs'],
  ['lin-kv', 'lin-kv.mjs'],
  ['kafka', 'kafka.mjs'],
  ['txn-list-append', 'txn.mjs'],
  ['txn-rw-register', 'txn.mjs'],
] as const;

/** Workload, the file in `js/faulty/`, the options that expose the bug, and the witness. */
export const FAULTY = [
  ['echo', 'echo.mjs', '', /wrong-echo: .* sent "Please echo 10" and received "Please echo 1"/],
  ['unique-ids', 'unique-ids.mjs', '', /duplicate-id: .* returned \d+ .* as well/],
  [
    'broadcast',
    'broadcast.mjs',
    '--nemesis partition --topology line',
    /lost-element: .* lacks element \d+, which was added/,
  ],
  ['g-set', 'g-set.mjs', '', /lost-element: .* lacks element \d+, which was added/],
  ['g-counter', 'g-counter.mjs', '--latency 10', /wrong-sum: .* returned \d+, but the adds total/],
  ['pn-counter', 'pn-counter.mjs', '', /wrong-sum: .* returned -?\d+, but the adds total/],
  ['lin-kv', 'lin-kv.mjs', '', /✗ linearizable: .*\n.*key \d+/],
  ['kafka', 'kafka.mjs', '', /inconsistent-offsets: /],
  ['txn-list-append', 'txn.mjs', '--latency 10', /✗ list-append: /],
  ['txn-rw-register', 'txn.mjs', '--latency 10', /✗ rw-register: /],
] as const;
