import { describe, expect, it } from 'vitest';
import {
  columnWithoutProbes,
  PROBE_PARAMETERS,
  toStringWithoutProbes,
  withProbes,
} from './coverage-probes.ts';

function evaluate(code) {
  const probed = withProbes(code, '/app/a.js', null)!;
  const ran = new Float64Array(probed.sites.lines.length);
  const body = new Function(...PROBE_PARAMETERS, probed.code);
  return { ...probed, value: body(ran, () => 1), missed: probed.sites.lines.filter((_, i) => ran[i] === 0) };
}

describe('probes', () => {
  it.each([
    '"use strict"\nreturn (function () { return this })()',
    'function f() { "use strict"\n return this }\nreturn f()',
    'let a = 1\nif (a) if (!a) a = 2; else a = 3\nelse(a = 4)\nreturn a',
    'let a = 1; if (!a) a = 2; else if (!a) a = 3; else a = 4; return a',
    'let n = 0; outer: for (;;) for (;;) if (n++ < 3) continue outer; else break outer; return n',
    'let n = 0; do n++; while (n < 3) return n',
    'const f = (n) => n++\n;[1].map(f)\nconst g = () => ({ a: 1 }), h = () => (1, 2); return [f(1), g(), h()]',
    'class A { f = (n) => n++\n static { A.x = 1 } get y() { return 2 } }; return [A.x, new A().y, new A().f.name]',
    'let s = ""; switch (1) { case 0: case 1: s += "a"; default: s += "b"; case 2: } return s',
    'function* g(a = () => 1) { yield a() } try { throw [...g()] } catch (e) { return e } finally {}',
    'if (true) function f() { return 1 }\r\nreturn f() // the end',
    '',
  ])('change neither the result nor the text of %j', (code) => {
    const { value, code: probed } = evaluate(code);
    expect(value).toEqual(new Function(code)());
    const text = toStringWithoutProbes.call(new Function(probed));
    expect(text).toBe(String(new Function(code)));
  });

  it('miss what follows a throw, and a branch that was not taken', () => {
    const code = 'try {\nJSON.parse("");\nJSON.parse("1");\n} catch {\nif (!JSON)\nreturn 1;\n}';
    expect(evaluate(code).missed).toEqual([3, 6]);
  });

  it('name functions by what holds them', () => {
    const code = `var __importDefault = function () {};
      class A { m() {} #p = () => {} } const B = class { static s() {} }, c = () => {};
      const o = { k() {} }; o.x = function () {}; ({ on() {} }).on('error', () => {}); (() => {})();`;
    expect(evaluate(code).sites.named.map(({ name }) => name)).toEqual([
      'A.m',
      'A.#p',
      'B.s',
      'c',
      'k',
      'o.x',
      'on',
      "on('error') callback",
      '(anonymous)',
    ]);
  });

  it('can be subtracted from a column', () => {
    const code = 'const f = (a) => { if (a) FIRST; else SECOND; return () => THIRD; };';
    const { code: probed, insertions } = evaluate(code);
    for (const word of ['const', 'FIRST', 'SECOND', 'THIRD'])
      expect(columnWithoutProbes(insertions, 1, probed.indexOf(word) + 1)).toBe(code.indexOf(word) + 1);
  });

  it('do not move an assertion whose message is its source text', () => {
    const line = 'const check = (list) => assert(list.every((each) => each > 0))';
    expect(evaluate(`let a;\n${line}\na = 1`).code.split('\n')[1]).toContain(line);
  });

  it('are left out of packages and of what cannot be parsed', () => {
    expect(withProbes('f()', '/app/node_modules/a/a.js', null)).toBeUndefined();
    expect(withProbes('f(', '/app/a.js', null)).toBeUndefined();
  });
});
