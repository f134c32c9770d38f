import { describe, expect, it } from 'vitest';
import { Catalog } from '../catalog.ts';
import { History } from '../core/history/history.ts';
import { resolveScenario } from '../run/resolve.ts';
import { warningsOfRun } from './run-warnings.ts';

const messagesOf = (valid, run) => warningsOfRun(valid, run).map(({ message }) => message);

it.each([
  [[50], [expect.stringContaining('only a restart between requests')]],
  [[5], []],
  [[50, 95], []],
])('warns about kills at %j ms only if no operation meets one', (times, warnings) => {
  const read = (type, ms) => ({ process: 0, type, f: 'read', value: null, timeNs: ms * 1e6 });
  const history = History.of([0, 100].flatMap((ms) => [read('invoke', ms), read('ok', ms + 10)]));
  const kill = { nemesis: 'kill', f: 'kill', nodes: ['n1'], effectCount: 1, evidence: {} };
  const faults = times.map((atMs) => ({ ...kill, atMs, untilMs: atMs + 10 }));
  expect(messagesOf(true, { scenario: { rate: 10 }, history, faults, results: [] })).toEqual(warnings);
});

it('advises a longer run if its only fault kept the system down', () => {
  const read = (type, ms) => ({ process: 0, type, f: 'read', value: null, timeNs: ms * 1e6 });
  const outcomes = ['ok', ...Array(20).fill('fail'), 'ok'];
  const history = History.of(
    outcomes.flatMap((type, i) => [read('invoke', 100 * i), read(type, 100 * i + 10)]),
  );
  const faults = [
    { nemesis: 'kill', f: 'kill', nodes: ['n1'], effectCount: 1, evidence: {}, atMs: 50, untilMs: 2050 },
  ];
  const warnings = messagesOf(true, { scenario: { rate: 10, nodes: 3 }, history, faults, results: [] });
  expect(warnings).toEqual([
    expect.stringContaining('raise --time-limit, because the run had only one fault'),
  ]);
});

it.each([
  [undefined, ['a read was stale']],
  ['shrunk.json', []],
])('shows the notes of learning unless a file is replayed: %s', (file, warnings) => {
  const scenario = { file, learning: { notes: ['a read was stale'] } };
  expect(messagesOf(true, { scenario, history: [], faults: [], results: [] })).toEqual(warnings);
});

it("promises no copies of the user's files if one of them is missing", () => {
  const run = { scenario: {}, history: [], faults: [], results: [], evidence: { userFileCopies: null } };
  expect(messagesOf(false, run)).toEqual([expect.stringContaining('not all of their earlier contents')]);
});

it.each([
  [50_000, 25_000, [expect.stringContaining('no fault was injected for 15 s of 40 s')]],
  [65_000, 25_000, []],
  [30_000, 5000, []],
])(
  'warns about a heal at %i ms that waited %i ms only if that cost faults',
  (untilMs, startupMs, warnings) => {
    const read = (type, ms) => ({ process: 0, type, f: 'read', value: null, timeNs: ms * 1e6 });
    const history = History.of([0, 20_000].flatMap((ms) => [read('invoke', ms), read('ok', ms + 10)]));
    const partition = { nemesis: 'partition', f: 'start-partition', nodes: ['n1'], effectCount: 1 };
    const faults = [{ ...partition, evidence: { startupMs }, atMs: 16_000, untilMs }];
    const scenario = { rate: 10, timeLimitS: 40 };
    expect(messagesOf(true, { scenario, history, faults, results: [] })).toEqual(warnings);
  },
);

it.each([
  [false, 'fail', ['n2 counted as a leader from 1.000 s, but refused all 12 updates with "not-leader"']],
  [false, 'ok', []],
  [true, 'fail', []],
])(
  'doubts a leader that refuses every update, if valid is %s and the last ends with %s',
  (valid, last, starts) => {
    const add = (ms, type) => [
      { process: 0, type: 'invoke', f: 'add', node: 'n2', timeNs: ms * 1e6 },
      {
        process: 0,
        type,
        f: 'add',
        node: 'n2',
        timeNs: (ms + 1) * 1e6,
        ...(type === 'fail' && { error: 'not-leader' }),
      },
    ];
    const refusals = Array.from({ length: 11 }, (_, i) => add(1100 + 10 * i, 'fail'));
    const history = History.of([add(900, 'fail'), ...refusals, add(1500, last)].flat());
    const evidence = { leaderships: [{ node: 'n2', fromMs: 1000, untilMs: null }] };
    const run = { scenario: { nemeses: [] }, history, faults: [], results: [], evidence };
    const messages = messagesOf(valid, run).filter((message) => message.includes('leader'));
    expect(messages.map((message) => message.split(';')[0])).toEqual(starts);
  },
);

describe('two nodes that claim to lead', () => {
  const add = (node, ms, type = 'ok') =>
    ['invoke', type].map((each, i) => ({ process: 0, type: each, f: 'add', node, timeNs: (ms + i) * 1e6 }));
  const adds = [add('n1', 100), add('n1', 2100), add('n2', 2200), add('n1', 2300), add('n2', 2400, 'fail')];
  const history = History.of([...adds, add('n3', 3100), add('n2', 3200)].flat());
  const faults = [
    { nemesis: 'pause', nodes: ['n1'], effectCount: 1, evidence: {}, atMs: 1000, untilMs: 2000 },
  ];
  const messagesWith = async (former, later, ...others) => {
    const scenario = await resolveScenario(
      { target: 'raft', nemeses: ['pause'], recoveryS: 20 },
      new Catalog(),
    );
    const leaderships = [
      { node: 'n1', fromMs: 0, untilMs: null, ...former },
      { node: 'n2', fromMs: 2000, untilMs: null, ...later },
      ...others,
    ];
    const run = { scenario, history, faults, results: [], evidence: { leaderships } };
    return messagesOf(false, run);
  };

  it('are named with the updates that each has acknowledged meanwhile', async () => {
    expect(await messagesWith({ untilMs: 3000 })).toEqual([
      'the nodes n1 and n2 both claimed to lead, at least from 2.000 s to 2.301 s, and both acknowledged updates ' +
        'in that time (2 on n1, 1 on n2)',
    ]);
  });

  it('are named with a third node that has led beside one of them', async () => {
    const third = { node: 'n3', fromMs: 3000, untilMs: 4000 };
    expect(await messagesWith({ untilMs: 3000 }, {}, third)).toEqual([
      expect.stringMatching(/^the nodes n1 and n2 .*; n3 also acknowledged updates beside another leader$/),
    ]);
  });

  it('need a longer recovery period if neither has stepped down', async () => {
    expect(await messagesWith()).toEqual([
      expect.stringMatching(/ended before n1 or n2 had stepped down.* test raft .*--recovery 90\b/),
    ]);
  });

  it.each([
    ['one may have followed since its last poll', { untilMs: 3000, lastSeenMs: 2050 }, {}],
    ['both led before the first fault', {}, { fromMs: 500 }],
    ['they lead different groups', { group: 'a' }, { group: 'b' }],
    ['only one has acknowledged updates', {}, { fromMs: 2350 }],
  ])('are no rivals if %s', async (_, former, later) => {
    expect(await messagesWith(former, later)).toEqual([]);
  });
});
