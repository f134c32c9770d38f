import { expect, it } from 'vitest';
import { expectTrueMechanism } from '../../../../reports/testing/conclusion/mechanism/true-mechanism.ts';
import { ScriptedRun } from './testing/scripted-run.ts';

const INSERT = 'INSERT INTO t VALUES (7)';

function outage({ resets = 2, meanwhile = () => {}, afterwards = () => {} } = {}) {
  const run = new ScriptedRun();
  run.outsideWitness(() => {
    for (let i = 0; i < resets; i++) run.request('add', 7).loseRequest('db', INSERT, 12).end('fail');
  });
  meanwhile(run);
  for (const value of [1, 2, 3]) run.request('add', value).end('fail');
  afterwards(run);
  return run;
}

const reconnect = (run) => run.task('api').call('db', 'SELECT 1', '1');

it('says that a node stopped calling its database after connection resets', () => {
  expect(outage().explain('unavailable')).toBe(
    "2 of api's connections to db were reset, the last one during `INSERT INTO t VALUES (7)` (app.js:12).\n" +
      'After 0.004 s, api received 3 more requests, but it sent nothing to db and did not try to reconnect.',
  );
  expect(outage({ resets: 1 }).explain('unavailable')).toMatch(/^api's connection to db was reset during /);
});

it.each([
  ['reconnects', { afterwards: reconnect }],
  ['still replies to its peer', { afterwards: (run) => run.task('db').call('api', 'GET /', '200') }],
  ['has restarted since', { meanwhile: (run) => run.kill('api') }],
  ['waits for a reply', { meanwhile: (run) => run.task('api').send('db', 'SELECT 1').deliver() }],
  ['has had no reset', { resets: 0, meanwhile: reconnect }],
])('says nothing of a node that %s', (_, options) => {
  expect(outage(options).explain('unavailable')).toBe('');
});

it('is rejected by the oracle if the node did reconnect', () => {
  const sentences = outage().explain('unavailable').split('\n');
  expect(() => expectTrueMechanism(sentences, outage({ afterwards: reconnect }).record())).toThrow(
    'is false',
  );
});
