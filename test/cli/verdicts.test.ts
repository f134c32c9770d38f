/** The command line, the library and a suite give the same verdict. */
import { describe, expect, it } from 'vitest';
import { sample } from '../tiers.ts';
import { LIBRARY, node, register, SPIN, started } from './faulty-register.ts';
import { FORGETFUL } from './modules.ts';
import { COMMAND, User } from './user.ts';

/** Each prints JSON with the verdict. */
const ENTRY_POINTS: Record<string, (nemesis: string, seconds: number) => [Record<string, string>, string]> = {
  test: (nemesis, t) => [{}, `${COMMAND} test ./t.mjs --nemesis ${nemesis} -t ${t} -s 1 --no-report --json`],
  soak: (nemesis, t) => [
    {},
    `${COMMAND} soak ./t.mjs --nemesis ${nemesis} -t ${t} --seeds 2 -j 1 --no-report --json`,
  ],
  suite: (nemesis, t) => [
    {
      's.yaml': `shrink: 0\ntests: [{ targets: ./t.mjs, nemeses: ["${nemesis}"], time-limit: ${t}, seeds: 2 }]`,
    },
    `${COMMAND} suite s.yaml -j 1 --night a --json`,
  ],
  ...Object.fromEntries(
    ['run', 'soak'].map((name) => [
      `library ${name}`,
      (nemesis: string, t: number) => [
        {
          'script.mjs': `import { ${name} } from '${LIBRARY}';
            const stop = new AbortController();
            process.on('SIGTERM', () => stop.abort());
            const options = { nemeses: '${nemesis}'.split(','), timeLimitS: ${t}, signal: stop.signal };
            const seeds = ${name === 'soak' ? '{ seeds: 2 }' : '{}'};
            console.log(JSON.stringify(await ${name}({ target: './t.mjs', ...options, ...seeds })));`,
        },
        'script.mjs',
      ],
    ]),
  ),
};

const SCENARIOS = [
  { name: 'valid', target: register(), nemesis: 'pause', valid: true },
  { name: 'invalid', target: FORGETFUL, nemesis: 'none', valid: false },
  // One node cannot be partitioned.
  { name: 'unknown', target: register(), nemesis: 'pause,partition', valid: 'unknown', says: /partition/ },
  { name: 'hung', target: register(SPIN), nemesis: 'none', valid: false, says: /the target hung/ },
  { name: 'interrupted', target: register(), nemesis: 'none', valid: 'unknown', says: /interrupted/ },
];

describe.concurrent.each(SCENARIOS)('a scenario that is $name', ({ name, target, nemesis, valid, says }) => {
  const offset = SCENARIOS.findIndex((each) => each.name === name);
  const entryPoints = [
    ...sample(['test', 'soak'], 1, offset),
    ...sample(['library run', 'library soak'], 1, offset),
    'suite',
  ];

  it.each(entryPoints)(`is ${valid} in %s`, async (entryPoint) => {
    const [files, args] = ENTRY_POINTS[entryPoint]!(nemesis, name === 'interrupted' ? 20_000 : 1);
    const user = new User({ 't.mjs': target, ...files });
    // The short watchdog would take a handler that waits for a busy disk for hung.
    const running = name === 'hung' ? node(user, args.split(' ')) : node(user, args.split(' '), {});
    if (name === 'interrupted') await started(user).then(() => running.kill('SIGTERM'));
    const { stdout, stderr, exitCode } = await running;
    expect(JSON.parse(stdout || '{}').valid, stderr).toBe(valid);
    if (says !== undefined) expect(stdout).toMatch(says);
    if (!entryPoint.startsWith('library')) expect(exitCode).toBe([true, false, 'unknown'].indexOf(valid));
  });
});
