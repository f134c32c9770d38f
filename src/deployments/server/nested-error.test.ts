import { inspect } from 'node:util';
import { expect, it } from 'vitest';
import { crashIdentity, handlerCrash } from '../../core/crash.ts';
import { legacyMarker } from '../../engine/suite/legacy-signature.ts';
import { serverCrash } from './exit-reason.ts';

const crashOf = (log) => serverCrash({ code: 1 }, log.split('\n'));
const printed = (error) => `    ^\n${inspect(error, { depth: 5 })}\n\nNode.js v20.1.0`;
const wrapped = (cause) => new Error('the job failed', { cause });
const root = () => Object.assign(new TypeError('no lease 7\nin the table'), { code: 'X', errno: 3 });
const cyclic = () => {
  const error = wrapped(root());
  error.cause.owner = error;
  return error;
};

it.each([
  ['a cause', () => wrapped(root())],
  ['a chain of causes', () => wrapped(new RangeError('in between', { cause: root() }))],
  [
    'another property',
    () => Object.assign(new Error('the job failed'), { status: 'a: b', original: root() }),
  ],
  ['a list', () => new AggregateError([root(), new Error('second')], 'the job failed')],
  ['a cycle', cyclic],
])("finds Node's innermost error in %s, both in the thrown value and in the log", (_, make) => {
  expect(handlerCrash(make()).nestedError).toBe('TypeError: no lease 7');
  expect(crashOf(printed(make())).nestedError).toBe('TypeError: no lease 7');
});

it.each([
  ['has none', () => Object.assign(root(), { detail: 'Key: 7' })],
  ['repeats its message', () => new Error('failed: no lease 7', { cause: root() })],
])('quotes no nested error if the error %s', (_, make) => {
  expect(handlerCrash(make())).not.toHaveProperty('nestedError');
  expect(crashOf(printed(make()))).not.toHaveProperty('nestedError');
});

const traceback = (error) =>
  `Traceback (most recent call last):\n  File "/app/a.py", line 7, in f\n    g()\n${error}\n`;
const DIRECT = '\nThe above exception was the direct cause of the following exception:\n\n';
const DURING = '\nDuring handling of the above exception, another exception occurred:\n\n';

it("finds the first error of Python's last chain, and none of an earlier chain", () => {
  const earlier = traceback('OSError: handled') + DURING + traceback('ValueError: handled too');
  const chain = traceback('KeyError: 1') + DURING + traceback('OSError: x') + DIRECT;
  const last = traceback('RuntimeError: failed').trimEnd();
  expect(crashOf(earlier + chain + last)).toMatchObject({ message: 'failed', nestedError: 'KeyError: 1' });
  expect(crashOf(earlier + last)).not.toHaveProperty('nestedError');
});

it("finds Java's last cause", () => {
  const log = `Exception in thread "main" java.lang.IllegalStateException: failed
\tat com.a.App.main(App.java:3)
Caused by: java.io.UncheckedIOException: in between
\t... 1 more
Caused by: java.io.EOFException: short record
\t... 1 more`;
  expect(crashOf(log).nestedError).toBe('java.io.EOFException: short record');
});

it('tells crashes apart by their nested errors, and keeps the signature of earlier releases', () => {
  const crashes = ['no lease 7', 'no lease 8', 'disk full', undefined].map((text) =>
    crashOf(printed(wrapped(text && new Error(text)))),
  );
  const [seven, eight, full] = crashes.map(crashIdentity);
  expect([seven === eight, seven === full]).toEqual([true, false]);
  const markers = crashes.map((crash) => legacyMarker({ checker: 'node-exits', crash }));
  expect(new Set(markers).size).toBe(1);
});
