/** Every kind of anomaly gets a headline, and a picture that marks what is wrong. */
import { beforeAll, describe, expect, it } from 'vitest';
import type { Anomaly } from '../../src/index.ts';
import { type ExhibitName, exhibit, GALLERY } from '../testing/gallery.ts';
import { type Explain, loadViews } from './explained.ts';

const NAMES = Object.keys(GALLERY) as ExhibitName[];

let explain: Explain;
beforeAll(async () => {
  explain = await loadViews();
});

const explanations = new Map<ExhibitName, ReturnType<Explain>>();

/** Checks the history of each exhibit only once. */
function explained(name: ExhibitName): ReturnType<Explain> {
  if (explanations.has(name)) return explanations.get(name)!;
  const { result, history } = exhibit(name);
  const [check] = result.results;
  const [anomaly] = check!.anomalies;
  const explanation = explain({ anomaly: anomaly!, check: check!, history });
  explanations.set(name, explanation);
  return explanation;
}

function wrongTexts(name: ExhibitName): string[] {
  const cells = explained(name).pictures.flatMap(({ rows }) => rows.flat());
  return cells.filter(({ tone }) => tone === 'wrong').map(({ text }) => text);
}

describe('explanations', () => {
  it.each(NAMES)('of %s name the contradiction and draw it', (name) => {
    const { headline, pictures } = explained(name);
    expect(headline).toMatch(/^[A-Z].{9,80}$/);
    expect(pictures.length).toBeGreaterThan(0);
    for (const { columns, rows } of pictures)
      for (const row of rows) expect(row).toHaveLength(columns.length);
    const isCycle = pictures.some(({ cycle }) => cycle.length > 1);
    expect(isCycle || wrongTexts(name).length > 0).toBe(true);
  });

  it('distinguish a stale read from a lost write', () => {
    expect(explained('stale-read').headline).toContain('Stale read');
    expect(explained('lost-write').headline).toBe('Lost write');
    expect(wrongTexts('stale-read')).toEqual(['5', 'read → 1', 'impossible: the state is 2']);
  });

  it('say that an invariant is violated, and do not just name it', () => {
    const { result, history } = exhibit('stale-read');
    const anomaly = { type: 'caught-up', message: 'n3 lags', ops: [] };
    const check = { ...result.results[0]!, checker: 'invariants', anomalies: [anomaly] };
    expect(explain({ anomaly, check, history }).headline).toBe('Invariant violated: caught-up');
  });

  it('show which of the values is wrong', () => {
    expect(wrongTexts('watch-gap')).toEqual(['—', 'missing']);
    expect(wrongTexts('backup-gap')).toEqual(['10 (revision 1)', 'an older change']);
    expect(wrongTexts('log-lost')).toEqual(['sent 12', 'skipped']);
    expect(wrongTexts('divergence')).toEqual(['absent']);
    expect(wrongTexts('sibling-lost')).toEqual(['absent']);
    expect(wrongTexts('wrong-total')).toEqual(['77']);
    expect(wrongTexts('two-orders')).toEqual(['2', '3']);
    expect(wrongTexts('effect-twice')).toEqual(['2', '2']);
  });

  it('list the history of each element once', () => {
    const { result, history } = exhibit('queue-lost');
    const [check] = result.results;
    const [anomaly] = check!.anomalies;
    const repeated = { ...check!, anomalies: [...check!.anomalies, { ...anomaly! }] };
    const [picture] = explain({ anomaly: anomaly!, check: repeated, history }).pictures;
    expect(picture!.rows.map(([element]) => element!.text)).toEqual(['2']);
  });

  it('fall back on the name of an anomaly that has no view', () => {
    const { result, history } = exhibit('stale-read');
    const anomaly: Anomaly = { type: 'odd-thing', message: 'Odd.', ops: [] };
    const check = { ...result.results[0]!, checker: 'somebody-elses' };
    expect(explain({ anomaly, check, history })).toEqual({ headline: 'Odd thing', pictures: [] });
  });
});
