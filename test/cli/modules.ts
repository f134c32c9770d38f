/** User modules for CLI tests: systems with deliberate defects. */

/** A register that acknowledges every write and loses it. Invalid for every seed. */
export const FORGETFUL = `
import { valueCodec } from 'faultline';

export default {
  name: 'forgetful',
  summary: 'forgets every write',
  protocol: valueCodec(),
  nodeCount: 1,
  program: () => ({ onStart() {}, onMessage() {} }),
  clients: {
    register: (env) => ({
      invoke: ({ f, value }, done) =>
        env.after(5, () => done({ type: 'ok', value: f === 'read' ? null : value })),
      onMessage() {},
      close() {},
    }),
  },
};
`;

/** Fails every operation, so that nothing is tested. */
export const REFUSING = FORGETFUL.replace('forgetful', 'refusing').replace(
  "done({ type: 'ok', value: f === 'read' ? null : value })",
  "done({ type: 'fail', error: 'unavailable' })",
);

/** Kills the process that runs it. */
export const DEADLY = FORGETFUL.replace('forgetful', 'deadly').replace(
  'program: () => (',
  "program: () => process.kill(process.pid, 'SIGKILL') && (",
);

/** Has settings, and logs their values. */
export const TUNED = FORGETFUL.replace('forgetful', 'tuned')
  .replace(
    'nodeCount: 1,',
    `nodeCount: 2,
  settings: {
    segmentBytes: { doc: 'size of a segment of the log', usual: 65536, simulated: [64, 512, 4096], min: 16 },
    reads: { doc: 'how reads are served', usual: 'index', choices: ['index', 'lease'] },
  },`,
  )
  .replace('onStart() {}', "onStart: () => env.log({ name: 'tuned', ...env.settings })")
  .replace('program: ()', 'program: (env)')
  .replace('register: (env) => ({', "register: (env) => env.log({ name: 'tuned', ...env.settings }) ?? ({");

/** Keeps state across runs, which a simulated system must not do. */
export const UNREPEATABLE = `
import { valueCodec } from 'faultline';

let runs = 0;

export default {
  name: 'unrepeatable',
  summary: 'answers a little later in each run',
  protocol: valueCodec(),
  nodeCount: 1,
  program: () => ({ onStart: () => void runs++, onMessage() {} }),
  clients: {
    register: (env) => ({
      invoke: ({ value }, done) => env.after(5 + runs, () => done({ type: 'ok', value })),
      onMessage() {},
      close() {},
    }),
  },
};
`;

/** A nemesis that no deployment supports. */
export const ROT = `
export default {
  name: 'rot',
  summary: 'rots disks',
  needs: ['disk.corrupt'],
  faults: [],
  targets: {},
  generator: () => null,
  finalGenerator: () => null,
  invoke: () => ({ count: 0, evidence: {} }),
};
`;
