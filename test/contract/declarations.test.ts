/** Every bundled plug-in declares what others need to know, and a declaration outweighs any name. */

import { describe, expect, it, vi } from 'vitest';
import { stats } from '../../checkers/stats.ts';
import { shapeProblem } from '../../src/catalog/shape.ts';
import { checkedWorkload } from '../../src/catalog/workload.ts';
import { Catalog } from '../../src/catalog.ts';
import { FAULT_KINDS, faultTraits, variantsOfKind } from '../../src/core/faults/fault-kind.ts';
import { ACCESSES, declaredAccesses, operationAccess } from '../../src/core/history/access.ts';
import { anomalyTraits, SEVERITIES, SYMPTOMS } from '../../src/core/verdict/anomaly-traits.ts';
import { cutNemeses, mixNemeses, stallNemeses } from '../../src/engine/search/nemesis-mix.ts';
import { bySeverity, defineWorkload, History, isLiveness, KeyedRandom } from '../../src/index.ts';
import { faultCounts, faultText } from '../../src/rca/conclusion/wording/faults.ts';
import { Activity } from '../../src/run/adaptive/activity.ts';
import { nemesisKind } from '../../src/run/adaptive/kinds.ts';
import { runCheckers } from '../../src/run/analysis.ts';
import maelstromWorkloads from '../../workloads/maelstrom/workloads.ts';

const catalog = new Catalog();
const workloads = [...(await catalog.all('workload')), ...maelstromWorkloads];
const nemeses = await catalog.all('nemesis');
const checkers = await catalog.all('checker');
const OPTIONS = { concurrency: 10, nodeCount: 5, opsPerKey: 150, keyCount: 0 };

describe('operations', () => {
  it.each(workloads)('$name declares the access of each function', ({ operations }) => {
    expect(operations).not.toEqual([]);
    expect(operations.filter(({ access }) => !ACCESSES.includes(access))).toEqual([]);
  });

  it.each([
    ['final-read', null, 'read'],
    ['getBalance', 1, 'read'],
    ['get-and-set', 1, 'write'],
    ['forget', 1, 'write'],
    ['dequeue', null, 'take'],
    ['constructor', null, 'other'],
  ])('an undeclared %s with the argument %j counts as %s', (f, argument, access) => {
    expect(operationAccess({}, f, () => argument)).toBe(access);
  });

  it.each([
    [{ read: 'write', push: 'read' }, [2]],
    [{ read: 'read', push: 'write' }, [4]],
    [{ read: 'read', push: 'read' }, [2, 4]],
  ])('with %j, the adaptive pace sees progress at %j', (accesses, progressNs) => {
    const events = ['read', 'push'].flatMap((f) => ['invoke', 'ok'].map((type) => ({ f, type })));
    const history = History.of(events.map((each, i) => ({ ...each, process: 0, value: 1, timeNs: i + 1 })));
    history.accesses = accesses;
    expect(new Activity(history, ['n1'], 1).refresh().progressNs).toEqual(progressNs);
  });

  it.each([
    ['write', true],
    ['read', 'unknown'],
  ])('with two writes and an unsupported %s, the verdict is %s', (access, valid) => {
    const endings = { a: { type: 'ok' }, b: { type: 'ok' }, c: { type: 'fail', error: 'not-supported' } };
    const events = Object.entries(endings).flatMap(([f, end]) => [
      { f, type: 'invoke' },
      { f, ...end },
    ]);
    const history = History.of(events.map((each, timeNs) => ({ ...each, process: 0, value: 1, timeNs })));
    history.accesses = { c: access };
    expect(stats({ allowsUnsupported: true }).check(history, { faults: [] }).valid).toBe(valid);
  });
});

describe('anomalies', () => {
  it.each(checkers)('$name declares the symptom and severity of each type', (plugin) => {
    const declared = plugin.create({}).anomalyTraits ?? {};
    for (const type of Object.keys(plugin.anomalies)) {
      expect(SYMPTOMS, type).toContain(declared[type]?.symptom);
      expect(SEVERITIES, type).toContain(declared[type]?.severity);
    }
  });

  it.each(workloads)('the checkers of $name keep their declarations', (workload) => {
    const silent = workload.checkers(OPTIONS).filter((each) => each.anomalyTraits === undefined);
    expect(silent.map(({ name }) => name)).toEqual([]);
  });

  it('are ranked by their own severity, then by that of their type, and last by their name', () => {
    const found = [
      { type: 'lost' },
      { type: 'G0' },
      { type: 'unavailable' },
      { type: 'x', severity: 'crash' },
    ];
    const checker = {
      name: 'mine',
      anomalyTraits: {
        lost: { severity: 'liveness' },
        unavailable: { severity: 'loss' },
        x: { severity: 'internal' },
      },
      check: () => ({ checker: 'mine', valid: false, summary: '', anomalies: found }),
    };
    const [{ anomalies }] = runCheckers([checker], { history: new History(), faults: [] });
    expect(bySeverity(anomalies).map(({ type }) => type)).toEqual(['x', 'unavailable', 'G0', 'lost']);
    expect(anomalies.filter(isLiveness)).toMatchObject([{ type: 'lost' }]);
  });
});

describe('faults', () => {
  const pairs = nemeses.flatMap(({ name, faults }) => faults.map((pair) => ({ ...pair, nemesis: name })));

  it.each(pairs)('$begin declares its kind and variant', ({ kind, variant }) => {
    expect(FAULT_KINDS).toContain(kind);
    const variants = variantsOfKind(kind);
    expect(variants.length === 0 ? [undefined] : variants).toContain(variant);
  });

  it.each(pairs)(
    '$begin reads the same under other names, and in an earlier run',
    ({ nemesis, begin, kind, variant }) => {
      const firstHit = { atMs: 1, step: 'GET', node: 'n1' };
      const mode = { api: 'conflicts', pods: 'slow', watch: 'stale' }[kind];
      const value = { offsetMs: 5, ratio: 0.5, shape: { delayMs: 5 }, links: [['n1', 'n2']], mode };
      const sentences = (identity) => {
        const record = {
          ...identity,
          nodes: ['n1'],
          atMs: 0,
          untilMs: 9,
          effectCount: 1,
          evidence: { crashed: ['n1'], firstHit },
        };
        return [faultText({ record, victims: ['n1'], value }, 'at 1 s', ['n1', 'n2']), faultCounts([record])];
      };
      // No release has stored these faults without their traits.
      const traits = ['close-step', 'cut-step'].includes(begin) && { kind, variant };
      expect(sentences({ nemesis: 'mine', f: 'kill-step', kind, variant })).toEqual(
        sentences({ nemesis, f: begin, ...traits }),
      );
    },
  );

  it.each([mixNemeses, stallNemeses, cutNemeses])('%o ignores names and capabilities', (choose) => {
    const renamed = nemeses.map((each) => ({
      ...each,
      name: `my-${each.name}`,
      needs: ['clock.skew', ...each.needs],
      conflictsWith: each.conflictsWith?.map((name) => `my-${name}`),
    }));
    const chosen = (all, seed) =>
      choose(all, new KeyedRandom(seed, 'mix').at(0)).map((each) => all.indexOf(each));
    for (let seed = 0; seed < 50; seed++) expect(chosen(renamed, seed)).toEqual(chosen(nemeses, seed));
  });

  it('without a kind, only the search goes by the first capability', () => {
    for (const { needs, faults } of nemeses)
      expect(nemesisKind({ faults: [{ begin: 'a', end: 'b' }], needs })).toBe(faults[0].kind);
    expect(faultTraits({ nemesis: 'mine', f: 'rollback' })).toEqual({});
  });
});

it('an unknown value is ignored with a warning, because the field may be older than the declaration', () => {
  const operations = [{ f: 'get', access: 'admin' }];
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  try {
    checkedWorkload(
      defineWorkload({ name: 'mine', operations, generator: () => null, checkers: () => [] }),
      'mine.ts',
    );
    expect(warn.mock.calls).toEqual([
      [
        'faultline ignores the access \'admin\' of the operation "get" of the workload "mine"; ' +
          'use one of read, write, take, other',
      ],
    ]);
  } finally {
    warn.mockRestore();
  }
  expect(declaredAccesses(operations)).toEqual({});
  expect(anomalyTraits({ type: 'lost', severity: 'high' }).severity).toBe('loss');
  expect(faultTraits({ nemesis: 'mine', kind: 'nasty' })).toEqual({});
});

it('a misspelled declaration gets a warning that names its owner, and no bundled plug-in gets one', () => {
  const checker = {
    name: 'roster',
    check() {},
    curableByWating: [],
    anomalyTraits: { gone: { symtom: 'missing', severity: 'high' } },
  };
  const own = defineWorkload({
    name: 'mine',
    operations: [{ f: 'get', acess: 'read' }],
    generator: () => null,
    checkers: () => [checker],
  });
  const nemesis = { ...nemeses[0], name: 'mine', faults: [{ begin: 'a', end: 'b', knd: 'kill' }] };
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  try {
    for (const each of [...workloads, own]) checkedWorkload(each, 'mine.ts').checkers(OPTIONS);
    for (const each of [...nemeses, nemesis]) shapeProblem('nemesis', each);
    expect(warn.mock.calls.flat()).toEqual(
      [
        '"acess" of the operation "get" of the workload "mine"; did you mean "access"?',
        '"curableByWating" of the checker "roster"; did you mean "curableByWaiting"?',
        '"symtom" of the anomaly "gone" of the checker "roster"; did you mean "symptom"?',
        `severity 'high' of the anomaly "gone" of the checker "roster"; use one of crash`,
        '"knd" of the fault "a" of the nemesis "mine"; did you mean "kind"?',
      ].map((text) => expect.stringContaining(text)),
    );
  } finally {
    warn.mockRestore();
  }
});
