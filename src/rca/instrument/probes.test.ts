import { describe, expect, it } from 'vitest';
import type { PatchKind, SiteKind } from '../blame/experiment.ts';
import { instrumented } from './instrument.ts';
import { Probes } from './probes.ts';
import { HOOK } from './sites.ts';

/** A module that has a function `main`. */
function loaded(...lines: string[]) {
  const probes = new Probes();
  const code = instrumented(lines.join('\n'), (line) => ({ file: 'x.ts', line }), 'script');
  const evaluate = () => new Function(HOOK, `${code}; return main;`)(probes) as () => unknown;
  const main = evaluate();
  const run = (patch?: { kind: SiteKind; text: string; how: PatchKind }) => {
    const site = probes.sites.find(({ kind, text }) => kind === patch?.kind && text === patch.text);
    probes.begin({
      ...(patch && { patch: { site: site!, kind: patch.how } }),
      detail: 'patches',
      stepsMax: 1000,
    });
    probes.turn(30);
    return main();
  };
  return { probes, code, evaluate, run };
}

describe('an instrumented module', () => {
  it('behaves as before, on the same lines', () => {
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
    const { probes } = loaded(
      'class A { #one() { return 1; } }',
      'const main = () =>',
      '[1].some((x) => x);',
    );
    expect(probes.sites.map(({ within }) => `${within.line} ${within.name}`)).toEqual([
      '1 A.#one',
      '2 main',
      '2 main',
    ]);
  });

  it('counts both branches of a condition, and lists the patches that would change the run', () => {
    const { probes, run } = loaded(
      'function main() { for (const i of [1, 2, 3]) if (i > 1 && i !== 9) continue; }',
    );
    run();
    const { id } = probes.sites.find(({ kind }) => kind === 'test')!;
    expect(probes.coverage()).toMatchObject({ [`${id}+`]: 2, [`${id}-`]: 1 });
    expect(
      probes
        .patches()
        .map(({ site, kind }) => `${site.text}: ${kind}`)
        .sort(),
    ).toEqual(['i !== 9: false', 'i > 1: boundary', 'i > 1: false', 'i > 1: negated', 'i > 1: true']);
  });

  it('has no sites in assertions', () => {
    const { probes } = loaded(
      'function main(a) { always(a > 1, "x"); assert.ok(a > 2); (0, sdk.always)(a > 3); }',
    );
    expect(probes.sites).toEqual([]);
  });

  it('knows which sites only clients execute, and neither counts nor patches suspended code', () => {
    const { probes, evaluate } = loaded('function main() { return 4; }');
    const main = evaluate();
    const sidesOf = (isOfNode: boolean) => {
      probes.begin({ detail: 'patches' });
      probes.turn(0, isOfNode);
      main();
      return new Set(probes.patches().map(({ isInClient }) => isInClient));
    };
    expect([sidesOf(true), sidesOf(false)]).toEqual([new Set([false]), new Set([true])]);
    probes.begin({ patch: { site: probes.sites[0]!, kind: 'zero' } });
    expect([probes.suspended(main), probes.coverage(), main()]).toEqual([4, {}, 0]);
  });

  it('stays in strict mode, and registers its sites once however often it is evaluated', () => {
    const { probes, run, evaluate } = loaded("'use strict';", 'function main() { return this; }');
    expect(run()).toBeUndefined();
    evaluate();
    expect(probes.sites).toHaveLength(1);
  });
});

describe('a patch', () => {
  it.each<[string, SiteKind, string, PatchKind, unknown]>([
    ['let a = 1; a++; return a', 'step', 'a++', 'skipped', 1],
    ['return 1 < 2 && !(3 < 4) ? 5 : 6', 'test', '3 < 4', 'false', 5],
    ['const is = 1 < 2 || 3 > 4; return is', 'test', '1 < 2', 'false', false],
    ['const kept = 1; return kept ?? 2', 'part', 'kept', 'skipped', 2],
    ['return [1, 2].map((i) => (i === 1 ? 5 : 6))', 'test', 'i === 1', 'negated', [6, 5]],
    ['return [1, 2, 3].filter((i) => i < 2)', 'bound', 'i < 2', 'boundary', [1, 2]],
    ['return [1, 2, 3].filter((i) => i >= 2)', 'bound', 'i >= 2', 'boundary', [3]],
    ['return 9', 'result', '9', 'half', 4],
    ['return ((x) => [0, ...x])([1])', 'result', '[0, ...x]', 'argument', [1]],
    ['return [1, 2].slice(1).map(String)', 'part', 'slice', 'skipped', ['1', '2']],
    ['return 7 - 2 * 3', 'part', '2 * 3', 'skipped', 7],
    ['return { ...{ a: 1 }, a: 2 }', 'part', 'a: 2', 'skipped', { a: 1 }],
    ['const env = { now: () => 100 }; return env.now()', 'clock', 'env.now()', 'true-time', 70],
  ])('changes %s', (body, kind, text, how, result) => {
    const { run } = loaded(`function main() { ${body}; }`);
    expect(run()).not.toEqual(result);
    expect(run({ kind, text, how })).toEqual(result);
  });

  it('that makes a loop endless ends the run', () => {
    const { run, probes } = loaded('function main() { let i = 0; while (i < 3) i++; }');
    expect(() => run({ kind: 'step', text: 'i++', how: 'skipped' })).toThrow('does not terminate');
    expect(() => probes.turn(0)).toThrow('does not terminate');
  });
});
