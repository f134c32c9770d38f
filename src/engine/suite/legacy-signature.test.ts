import { expect, it } from 'vitest';
import { handlerCrash } from '../../core/crash.ts';
import { serverCrash } from '../../deployments/server/exit-reason.ts';
import { isSameFailure, isSameKind, legacySignatureOf, signatureOf } from './failure-kind.ts';
import { inForce, legacySignatureNote, withExactSignatures } from './known.ts';

const NEEDS = { faults: [], concurrency: false };
const EXIT = {
  id: 'target.yaml-set-node-exits-node-exit',
  subject: './target.yaml set',
  checker: 'node-exits',
  type: 'node-exit',
};

const signed = (symptom) => ({ ...symptom, needs: NEEDS, signature: signatureOf(symptom, NEEDS, '') });
const typed = (crash) => signed({ ...EXIT, reason: 'not read', crash });
const stored = (text) =>
  signed({ ...EXIT, reason: `node-exits: node n1 exited unexpectedly at 0.115 s: ${text}` });
const logged = (log, exit = { code: 1 }) => serverCrash(exit, log === '' ? [] : log.split('\n'));

function violation(constraint, caller) {
  const error = `Error: duplicate key value violates unique constraint "${constraint}"`;
  return {
    typed: typed(logged(`^\n${error}\n    at ${caller} (/a/server.mjs:9:9)\nNode.js v20.1.0`)),
    stored: stored(`uncaught ${error}, at ${caller} (server.mjs:9:9) (exit code 1)`),
  };
}
const USERS = violation('users_email_key', 'registerUser');
const PAYMENTS = violation('payments_key', 'chargeCard');
/** As 0.4.0 printed it for either crash. */
const LEGACY = 'target.yaml-set-node-exits-node-exit-no-faults-ff619c';

// The texts are the reasons of 0.4.0.
it.each([
  [handlerCrash(new Error('page 7\nis "bad", at last')), 'page 7\nis "bad", at last'],
  [logged('^\nboom\nNode.js v20.1.0'), 'uncaught boom (exit code 1)'],
  [
    logged('Traceback:\n  File "/a.py", line 7, in f\nKeyError: 1'),
    'uncaught KeyError: 1, at /a.py:7 (exit code 1)',
  ],
  [logged('panic: x\ngoroutine 1:\nmain.f()\n\t/a.go:3', { code: 2 }), 'panic: x (exit code 2), at /a.go:3'],
  [logged('a.c:3: Assertion failed.', { signal: 'SIGABRT' }), 'a.c:3: Assertion failed. (SIGABRT)'],
  [logged('retry failed\nup', { signal: 'SIGSEGV' }), 'SIGSEGV; last log lines: retry failed | up'],
  [
    logged('', { code: 127 }),
    'exit code 127, which usually means that a program was not found; it logged nothing',
  ],
  [
    { ...logged('', { code: 0 }), service: 'api' },
    'exit code 0 (if it is meant to exit, list it under x-faultline.jobs or pass --set jobs=api); it logged nothing',
  ],
])('the crash %j has the legacy signature of its former text', (crash, text) => {
  expect(legacySignatureOf(typed(crash))).toBe(stored(text).signature);
  expect(isSameFailure(stored(text), typed(crash))).toBe(true);
});

it('a failed assertion keeps its signature', () => {
  const symptom = { ...EXIT, checker: 'assertions', type: 'always-violated' };
  const former = signed({ ...symptom, reason: 'assertions: always "3 copies" was false on n1 at 0.100 s' });
  expect(signed({ ...symptom, reason: '', assertion: '3 copies' }).signature).toBe(former.signature);
  expect(signed({ ...symptom, reason: '', assertion: '2 copies' }).signature).not.toBe(former.signature);
});

it('the text of a stored crash tells apart crashes that share its signature', () => {
  const twins = [PAYMENTS, violation('users_email_key', 'chargeCard'), violation('a_key', 'registerUser')];
  for (const { typed } of [USERS, ...twins]) expect(legacySignatureOf(typed)).toBe(LEGACY);
  expect(isSameFailure(USERS.stored, USERS.typed)).toBe(true);
  for (const { typed } of twins) expect(isSameFailure(USERS.stored, typed)).toBe(false);
});

it('a stored crash of a real container is recognized by its heading', () => {
  const container = stored('exit code 1; its last log lines: up | panic: page 3 | goroutine 1:');
  expect(isSameKind(container, typed(logged('panic: page 4')))).toBe(true);
  expect(isSameKind(container, typed(logged('panic: nil map')))).toBe(false);
});

const seen = (failure, day) => ({ ...failure, firstSeen: { startedAt: `2026-01-0${day}` } });
const ENTRY = { failure: LEGACY, reason: 'known' };

it.each([
  ['the only crash of the night', [], [USERS], [USERS]],
  ['neither of two crashes', [], [USERS, PAYMENTS], []],
  ['the crash that an earlier release stored', [seen(USERS.stored, 1)], [PAYMENTS, USERS], [USERS]],
  ['no crash but the stored one', [seen(USERS.stored, 1)], [PAYMENTS], []],
  [
    'the crash that was seen first',
    [seen(PAYMENTS.typed, 2), seen(USERS.typed, 1)],
    [PAYMENTS, USERS],
    [USERS],
  ],
  [
    'neither of two crashes of one earlier night',
    [seen(PAYMENTS.typed, 1), seen(USERS.typed, 1)],
    [USERS],
    [],
  ],
])('a legacy signature accepts %s', (_, history, tonight, accepted) => {
  const entries = withExactSignatures(
    [ENTRY],
    history,
    tonight.map(({ typed }) => typed),
  );
  expect(tonight.filter(({ typed }) => entries[0].failure === typed.signature)).toEqual(accepted);
  for (const { typed } of tonight) expect(legacySignatureNote(typed, entries)).toContain(typed.signature);
});

it('an acknowledgement that lapsed under its legacy signature stays lapsed', () => {
  const history = [{ ...seen(USERS.stored, 1), lapsedReason: 'known' }];
  expect(inForce(withExactSignatures([ENTRY], history, [USERS.typed]), history)).toEqual([]);
});
