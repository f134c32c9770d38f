/** A user's project with its own workload and checkers, and variants in which that code throws. */

/** A ticket dispenser. `--set trouble=…` makes it repeat a ticket, or makes its code fail. */
const DISPENSER = `import { valueCodec } from 'faultline';
const client = (env, node) => {
  let complete;
  return {
    invoke(op, done) { complete = done; env.send(node, 'next'); },
    onMessage: (_, value) => complete({ type: 'ok', value }),
    close() { complete = () => {}; },
  };
};
export default {
  name: 'dispenser', summary: '', protocol: valueCodec(), nodeCount: 1,
  settings: { trouble: { doc: '', default: 'none' } },
  clients: { tickets: client },
  program(env) {
    let count = 0;
    return { onStart() {}, onMessage(from) {
      if (++count === 5 && env.settings.trouble.includes('reject')) Promise.reject(new Error('boom'));
      env.send(from, count === 9 && env.settings.trouble.includes('repeat') ? 8 : count);
    } };
  },
};`;

const TICKETS = `import { defineWorkload, invariant } from 'faultline';
import { linearizable } from 'faultline/checkers';
const distinct = invariant('distinct', function* (ops) {
  const seen = new Map();
  for (const op of ops.filter(({ outcome }) => outcome === 'ok')) {
    const first = seen.get(op.output);
    if (first) yield { message: 'ticket ' + op.output + ' twice', ops: [first, op] };
    seen.set(op.output, op);
  }
});
const step = (last, op) => (op.outcome === 'info' || op.output === last + 1 ? last + 1 : undefined);
const model = { init: 0, step };
export default defineWorkload({
  name: 'tickets',
  generator: () => () => ({ f: 'take' }),
  checkers: () => [distinct, linearizable({ model })],
});`;

const inline = (overrides: string) => `import target from './dispenser.mjs';
import tickets from './tickets.mjs';
export default { ...target, workloads: [{ ...tickets, ${overrides} }] };`;

export const FILES = {
  'dispenser.mjs': DISPENSER,
  'tickets.mjs': TICKETS,
  'inline.mjs': inline(''),
  'generator.mjs': inline('generator: () => ({ timeNs }) => (timeNs < 5e8 ? { f: "take" } : null.f)'),
  'factory.mjs': inline('checkers: () => null.length'),
  'checker.mjs': inline(
    'checkers: () => [{ name: "mine", check: () => null.valid }, { name: "void", check() {} }]',
  ),
};
export const SHORT = '-t 1 --rate 30 -s 1 --no-report';
/** The reason that `--set trouble=reject` causes. */
export const REJECTION = /^user-code: uncaught error .*: boom, at .*onMessage \(dispenser\.mjs:17:\d+\)/;
