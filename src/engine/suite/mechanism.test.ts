/** One bug is one failure of a night in every output, and two bugs are two. */
import { describe, expect, it } from 'vitest';
import pages from '../../../reports/sites/browse/index.ts';
import type { CauseEvent, Diagnosis } from '../../rca/conclusion/mechanisms/diagnosis.ts';
import { Painter } from '../../text/painter.ts';
import { suiteLines } from '../../text/suite/console.ts';
import { issueText, suiteMarkdown } from '../../text/suite/markdown.ts';
import type { SuiteOutcome } from '../../views/suite.ts';
import { baselineOf } from './baseline.ts';
import { signatureOf } from './failure-kind.ts';
import { mechanismOf } from './mechanism.ts';
import { outcomeOf } from './outcome.ts';
import { mergeTriage } from './triage.ts';

describe('the mechanism of a diagnosis', () => {
  const CREATE = { f: 'create', value: { resource: '/notes' } };
  const RESPONSE = { kind: 'response', outcome: 'ok' };
  const UNSTORED = { kind: 'omission', what: 'store' };
  const crash = (how: string): object => ({ kind: 'crash', how });
  const write = (site: string, text = ''): object => ({ kind: 'file', call: 'write', files: [], site, text });
  const of = (steps: object[], operation = CREATE, stage = 'durable'): string | undefined => {
    const events = steps as CauseEvent[];
    return mechanismOf({ stage, defect: 'missing', main: events[0], events } as Diagnosis, operation);
  };

  it('does not depend on the fault, the node, the time or the data', () => {
    const killed = [write('a.js:1', 'x'), RESPONSE, crash('kill')];
    const unpowered = [write('a.js:1', 'y'), { ...RESPONSE, node: 'n2', atMs: 9 }, crash('power')];
    expect(of(killed)).toBe(of(unpowered));
  });

  it('depends on the steps, their source positions, the operation and the stage', () => {
    const all = [
      of([RESPONSE, UNSTORED]),
      of([RESPONSE, write('a.js:1')]),
      of([RESPONSE, write('a.js:2')]),
      of([RESPONSE, UNSTORED], { ...CREATE, f: 'update' }),
      of([RESPONSE, UNSTORED], { ...CREATE, value: { resource: '/users' } }),
      of([RESPONSE, UNSTORED], CREATE, 'restored'),
    ];
    expect(new Set(all).size).toBe(all.length);
  });

  it('is not known if the stage is not', () => {
    expect(of([RESPONSE], CREATE, 'unknown')).toBeUndefined();
  });
});

function finding(fault: string, fields: object = {}) {
  const symptom = { id: 'kv-lost', subject: 'kv', checker: 'set', type: 'lost', reason: 'lost', ...fields };
  const needs = { faults: [fault], concurrency: false };
  return {
    ...{ headline: 'Lost record', mechanism: 'm', cell: 'cell', place: null, needs, kinds: [], note: null },
    ...{ reproduce: `test --nemesis ${fault}`, report: `runs/${fault}/report.html`, shrunk: null, run: null },
    ...symptom,
    signature: signatureOf(symptom, needs, 'cell'),
  };
}

function night(triage: object, last: SuiteOutcome | null = null, acknowledged: object[] = []): SuiteOutcome {
  const cells = [{ id: 'cell', row: 'kv', column: 'kill', isRegression: false, seeds: 0 }];
  const provenance = { git: null, startedAt: '2026-01-01T00:00:00.000Z' };
  const head = { name: 'nightly', night: 'n', shard: null, cells, provenance, acknowledged };
  return outcomeOf(
    { head, dir: 'out', lines: [], triage: mergeTriage([triage]) },
    { previous: last && baselineOf(last, ''), records: [], errors: [], interrupted: false },
  );
}

async function outputsOf(outcome: SuiteOutcome): Promise<string[]> {
  return [
    await pages.render({ kind: 'suite', outcome }, { root: '', isStatic: true, runsDir: 'runs' }),
    suiteLines({ outcome, dir: 'out', page: null }, new Painter(false)).join('\n'),
    suiteMarkdown(outcome),
  ];
}

const [KILL, POWER] = [finding('kill'), finding('power')];
const BOTH = { findings: [KILL, POWER] };

describe('a bug that two faults expose', () => {
  it('is reported once, with each way to reproduce it', async () => {
    const outcome = night(BOTH);
    const outputs = await outputsOf(outcome);
    expect(outputs[0]).toContain('<h1>1 new failure</h1>');
    for (const text of [...outputs, issueText(outcome.failures[0]!, outcome, null)]) {
      expect(text.match(/Lost record/g)).toHaveLength(1);
      expect(text).toMatch(/Way 1 of 2: with a killed process.*Way 2 of 2: with a power failure/s);
      for (const { signature, report } of BOTH.findings) {
        expect(text).toContain(signature);
        expect(text).toContain(report);
      }
    }
  });

  it('keeps both signatures in the JSON and the history', () => {
    const { failures, history } = night(BOTH, night(BOTH));
    expect(failures).toMatchObject([
      { signature: KILL.signature, isNew: false },
      { signature: POWER.signature, isNew: false, sameAs: 'kv-lost' },
    ]);
    expect(history!.failures).toHaveLength(2);
  });

  it('is fixed once, but only if each way is', async () => {
    const fixed = (...findings: (typeof KILL)[]) => ({
      retries: findings.map(({ signature }) => ({ signature, status: 'fixed', evidence: 'none fails' })),
    });
    const outputs = await outputsOf(night(fixed(KILL, POWER), night(BOTH)));
    expect(outputs[0]).toContain('<h1>1 failure fixed</h1>');
    expect(outputs[1]).toContain('with a killed process or a power failure');
    for (const text of outputs) expect(text.match(/Lost record/g)).toHaveLength(1);
    const [page] = await outputsOf(night(fixed(KILL), night(BOTH)));
    expect(page).toContain('1 failure fixed, 1 failure not known to be fixed');
  });

  it('still fails the suite if only one way is acknowledged', () => {
    const { valid, failures } = night(BOTH, null, [{ failure: KILL.signature, reason: 'later' }]);
    expect([valid, ...failures.map(({ sameAs }) => sameAs)]).toEqual([false, undefined, undefined]);
  });
});

const origin = ({ signature }: typeof KILL, lastGreen: string): object => ({ signature, lastGreen });
const UNDIAGNOSED = { mechanism: undefined };

it.each([
  ['other mechanisms', { findings: [KILL, finding('power', { mechanism: 'other' })] }],
  ['no diagnosis', { findings: [finding('kill', UNDIAGNOSED), finding('power', UNDIAGNOSED)] }],
  ['other targets', { findings: [KILL, finding('power', { subject: 'log' })] }],
  ['other anomalies', { findings: [KILL, finding('power', { type: 'stale' })] }],
  ['other last green commits', { ...BOTH, origins: [origin(KILL, 'a1'), origin(POWER, 'a2')] }],
])('failures with the same headline and %s stay apart', async (_, triage) => {
  const [page] = await outputsOf(night(triage));
  expect(page).toContain('<h1>2 new failures</h1>');
});
