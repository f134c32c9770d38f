import { expect, it } from 'vitest';
import { UnknownOptionError } from '../../src/index.ts';
import { FLAG, NAMES, optional, POSITIVE, POSITIVE_INTEGER, parseOptions, someOf } from './options.ts';

const parse = (options) =>
  parseOptions('mine', options, {
    strict: optional(FLAG, true),
    boundMs: optional(POSITIVE),
    permits: optional(POSITIVE_INTEGER),
    faults: optional(NAMES),
    levels: optional(someOf(['low', 'high'])),
  });

it('treats an undefined option as omitted, and splits a list from a command line', () => {
  const parsed = parse({ strict: undefined, boundMs: undefined, levels: 'high,low' });
  expect(parsed).toStrictEqual({ strict: true, levels: ['high', 'low'] });
});

it.each([
  ['strict', null, 'true or false, not null'],
  ['boundMs', 0, 'a positive number, not 0'],
  ['permits', 1.5, 'a positive integer, not 1.5'],
  ['faults', [], 'a list of names, not []'],
  ['faults', [1], 'a list of names, not [1]'],
  ['levels', 'low,mid', 'one or more of low, high, not "mid"'],
])('rejects %s: %j', (name, value, expected) => {
  expect(() => parse({ [name]: value })).toThrow(`option "${name}" of checker mine must be ${expected}`);
});

it('reports an unknown option before an invalid value, even if every object inherits its name', () => {
  expect(() => parse({ strict: 1, toString: 1 })).toThrow(UnknownOptionError);
});
