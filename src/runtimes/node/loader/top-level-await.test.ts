import { SourceMap } from 'node:module';
import { expect, it } from 'vitest';
import { transform } from './transform.ts';

const AsyncFunction = (async () => {}).constructor;
const OPERATORS = '?? || && == != === !== < >= + - * / % & | ^ << >>> ,'.split(' ');
const FORMS = [
  ...OPERATORS.flatMap((each) => [
    `X ${each} 7`,
    `X ${each} null`,
    `null ${each} X`,
    `(0, X) ${each} X ${each} 7`,
  ]),
  ...['!', '-', '+', '~', 'typeof ', 'void ', 'await '].map((each) => `${each}X`),
  'X ? 1 : 2',
  '(X) ** 2',
  'await (X || 3)',
  'new (await Array)(1, X)',
  'await (async () => X)()',
  '["é😀 ~+~+~ __sim_await(1)", X]',
  '(X)?.length',
  'typeof X === "string"',
];

it.each(['a.mjs', 'a.ts'])(
  'evaluates a top-level await in %s as Node does, beside any operator',
  async (file) => {
    const operands = ['null', 'undefined', '0', '"a"', 'Promise.resolve(null)'];
    const expressions = FORMS.flatMap((form) =>
      operands.map((each) => form.replaceAll('X', `await ${each}`)),
    );
    const source = expressions.map((each, i) => `results[names[${i}]] = (${each});`).join('\n');
    const evaluated = async (code) => {
      const results = {};
      await new AsyncFunction('results', 'names', code)(results, expressions);
      return results;
    };
    expect(await evaluated(transform(source, file).code)).toEqual(await evaluated(source));
  },
);

it('keeps the imports and the positions of a module', () => {
  const source =
    'import { f } from "f";\ntype T = 1;\n\n\nexport const x = (await f<T>()) ?? 1;\n\n  fail();';
  const { code, sourceMap, imports } = transform(source, 'a.ts');
  const entry = new SourceMap(JSON.parse(sourceMap)).findEntry(code.split('\n').indexOf('fail();'), 0);
  expect([imports, entry.originalLine, entry.originalColumn]).toEqual([['f'], 6, 2]);
});

it('keeps the columns within and after the awaits of a line', () => {
  const source = 'import j from "j" assert { type: "json" }; for await (j.x of await A(await B(), C())) D();';
  const { code, sourceMap } = transform(source, 'a.mjs');
  for (const call of ['A(', 'B(', 'C(', 'D(']) {
    const before = code.slice(0, code.lastIndexOf(call)).split('\n');
    const entry = new SourceMap(JSON.parse(sourceMap)).findEntry(before.length - 1, before.at(-1).length);
    expect(entry.originalColumn).toBe(source.indexOf(call));
  }
});

it.each([
  'outer: for await (const x of promises) { seen.push(x); for (;;) continue outer; }',
  'switch (1) { case 1: for await (const x of promises) seen.push(x); }',
  'a: b: for /* c */ await (const x of await promises) { seen.push(x); continue b; }',
  'for await (const x of (0, promises)) seen.push(x)',
  'seen.push(1)\nawait seen.push(new class { [await "a"] = 2 }().a)',
  '{ await using r = { async [Symbol.asyncDispose]() { seen.push(await 1); } }; } seen.push(2);',
])('runs %s', async (source) => {
  const seen = [];
  await new AsyncFunction('seen', 'promises', transform(source, 'a.mjs').code)(seen, [Promise.resolve(1), 2]);
  expect(seen).toEqual([1, 2]);
});
