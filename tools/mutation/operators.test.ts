import { describe, expect, it } from 'vitest';
import { mutationsOf, SWITCH, switchable } from './operators.ts';

const all = (code: string) =>
  mutationsOf(code).map(({ start, end, text }) => code.slice(0, start) + text + code.slice(end));

describe('mutations', () => {
  it('move boundaries and turn conditions round', () => {
    expect(all('if (a < b) f = 1;')).toEqual(['if (!(a < b)) f = 1;', 'if (a <= b) f = 1;']);
    expect(all('x = a && true;')).toEqual(['x = a || true;', 'x = a && false;']);
  });

  it('leave a step out, but none that only logs or asserts', () => {
    expect(all('sync(file);')).toEqual(['undefined;']);
    expect(all('this.env.log({ a: b < 1 }); assert(a > 0);')).toEqual([]);
  });

  it('are switched on one at a time, also within each other', () => {
    const code = 'x = 5 + 2 - 1 < 6 ? 0 : 5 + 2 - 1;';
    const numbered = mutationsOf(code).map((mutation, number) => ({ ...mutation, number }));
    const program = new Function(SWITCH, `let ${switchable(code, numbered.toReversed())} return x;`);
    const results = [null, 0, 1, 2, 3, 4].map((on) => program((asked: number) => asked === on));
    expect(results).toEqual([6, 0, 6, 0, 8, 2]);
  });

  it('leave texts alone', () => expect(all("x = 'a' + b;")).toEqual([]));

  it('find the operator and not what looks like it', () => {
    expect(all('x = f("<") < 2;')).toEqual(['x = f("<") <= 2;']);
  });
});
