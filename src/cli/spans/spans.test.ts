import { describe, expect, it } from 'vitest';
import type { How, SiteKind } from '../../rca/blame/probe.ts';
import { instrumented } from './instrument.ts';
import { HOOK } from './sites.ts';
import { Spans } from './spans.ts';

/** A module that has a function `main`. */
function loaded(...lines: string[]) {
  const spans = new Spans();
  const code = instrumented(lines.join('\n'), (line) => ({ file: 'x.ts', line }));
  const main = new Function(HOOK, `${code}; return main;`)(spans) as () => unknown;
  const run = (patch?: { kind: SiteKind; text: string; how: How }, phase = 0) => {
    const site = spans.sites.find(({ kind, text }) => kind === patch?.kind && text === patch.text);
    spans.begin({ ...(patch && { patch: { site: site!.id, how: patch.how } }), stepsMax: 1000 });
    spans.enter(phase, { on: 'n1', skewMs: 30 });
    return main();
  };
  return { spans, code, main, run };
}

describe('an instrumented module', () => {
  it('does what it did, on the same lines', () => {
    const { run, code } = loaded(
      'class A { constructor(n) { this.n = n; } get() { return(this.n); } none() {} }',
      'class B extends A { constructor() { super(2); this.m = 3; } get() { return super.get() + this.m; } }',
      'function* steps() { let a; ({ a } = { a: 1 }); yield a; }',
      'const main = (no) => [new B().get(), [...steps()], no?.list.map(String), (() => ({ ...{ a: 1 }, no }))()];',
    );
    expect(run()).toEqual([5, [1], undefined, { a: 1 }]);
    expect(code.split('\n')).toHaveLength(4);
  });

  it('names methods by their class, and callbacks by the function that they are in', () => {
    const { spans } = loaded('class A { #one() {} }', 'const main = () =>', '[1].some((x) => x);');
    expect(spans.sites.map(({ within }) => `${within.line} ${within.name}`)).toEqual([
      '1 A.#one',
      '2 main',
      '2 main',
    ]);
  });

  it('counts both ways of a condition, with the phase', () => {
    const { spans, run } = loaded('function main() { for (const i of [1, 2, 3]) if (i > 1) continue; }');
    run(undefined, 2);
    const { id } = spans.sites.find(({ kind }) => kind === 'test')!;
    expect(spans.spectrum()).toMatchObject({ [`${id}+`]: [2, 0b100, false], [`${id}-`]: [1, 0b100, false] });
  });

  it('tells results that vary from those that do not', () => {
    const { spans, run } = loaded(
      'const own = (i) => i, one = () => 1;',
      'const main = () => [1, 2].map(own).map(one);',
    );
    run();
    const varies = (text: string) =>
      spans.spectrum()[`${spans.sites.find((site) => site.text === text)!.id}+`]![2];
    expect([varies('i'), varies('1')]).toEqual([true, false]);
  });
});

describe('a patch', () => {
  it.each<[string, SiteKind, string, How, unknown]>([
    ['let a = 1; a++; return a', 'step', 'a++', 'left-out', 1],
    ['return 1 < 2 && !(3 < 4) ? 5 : 6', 'test', '3 < 4', 'false', 5],
    ['return 9', 'result', '9', 'half', 4],
    ['return ((x) => [0, ...x])([1])', 'result', '[0, ...x]', 'argument', [1]],
    ['return [1, 2].slice(1).map(String)', 'part', 'slice', 'left-out', ['1', '2']],
    ['return 7 - 2 * 3', 'part', '2 * 3', 'left-out', 7],
    ['return { ...{ a: 1 }, a: 2 }', 'part', 'a: 2', 'left-out', { a: 1 }],
    ['const env = { now: () => 100 }; return env.now()', 'clock', 'env.now()', 'true-time', 70],
  ])('changes %s', (body, kind, text, how, result) => {
    const { run, spans, main } = loaded(`function main() { ${body}; }`);
    expect(run({ kind, text, how })).toEqual(result);
    // But not for clients, which use the same code between the turns of nodes.
    spans.leave();
    expect(main()).not.toEqual(result);
  });

  it('that makes a loop endless ends the run', () => {
    const { run, spans } = loaded('function main() { let i = 0; while (i < 3) i++; }');
    expect(() => run({ kind: 'step', text: 'i++', how: 'left-out' })).toThrow('goes round in circles');
    expect(() => spans.enter(0, { on: 'n2', skewMs: 0 })).toThrow('goes round in circles');
  });
});
