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

it('keeps the imports and the positions of a module that needs both passes', () => {
  const source =
    'import { f } from "f";\ntype T = 1;\n\n\nexport const x = (await f<T>()) ?? 1;\n\n  fail();';
  const { code, sourceMap, imports } = transform(source, 'a.ts');
  const entry = new SourceMap(JSON.parse(sourceMap)).findEntry(code.split('\n').indexOf('fail();'), 0);
  expect([imports, entry.originalLine, entry.originalColumn]).toEqual([['f'], 6, 2]);
});

it.each([
  'outer: for await (const x of promises) { seen.push(x); for (;;) continue outer; }',
  'switch (1) { case 1: for await (const x of promises) seen.push(x); }',
])('runs %s', async (source) => {
  const seen = [];
  await new AsyncFunction('seen', 'promises', transform(source, 'a.mjs').code)(seen, [Promise.resolve(1), 2]);
  expect(seen).toEqual([1, 2]);
});
