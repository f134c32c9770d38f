import { describe, expect, it } from 'vitest';
import { occurrencesOf } from './failure-history.ts';
import { signatureOf } from './failure-kind.ts';
import { identify } from './identify.ts';
import { unacknowledgedNote } from './known.ts';

const SYMPTOM = { id: 'kv-stale', subject: 'kv', checker: 'linearizable', type: 'stale', reason: '' };
const KILL = { faults: ['kill'], concurrency: false };
const found = (needs, more = {}) => ({
  ...{ ...SYMPTOM, needs, cell: 'cell', place: 0, signature: signatureOf(SYMPTOM, needs, 'cell') },
  ...more,
});
const tracked = (needs) => ({ ...found(needs), id: found(needs).signature, cells: ['cell'], fixedIn: null });
const [shrunk, unshrunk] = [found(KILL).signature, found(null).signature];
const UNEXPLAINED = found(null, { isUnexplained: true });
/** Each failure of the night, and the one of the history that it continues. */
const pairs = (findings, history) =>
  occurrencesOf(findings, history).map(({ signature, before }) => [signature, before?.signature]);

describe('a run whose shrink is incomplete', () => {
  const NO_FAULTS = { faults: [], concurrency: false };
  const leaving = (nemeses) => ({ isMinimal: false, nemeses, needs: async () => NO_FAULTS });
  const identified = (shrink, isCause) =>
    identify(found(null), {
      shrink,
      causes: [{ ...tracked(NO_FAULTS), type: 'lost' }, tracked(KILL)],
      causeAmong: async ([first]) => (isCause ? first : undefined),
    });

  it('has a signature of its own once no fault is left', async () => {
    const { signature } = found(NO_FAULTS);
    expect(await identified(leaving([]), true)).toEqual({ signature, needs: NO_FAULTS });
  });

  it('otherwise shows a remembered failure only if the experiments say so', async () => {
    for (const shrink of [leaving(['kill']), null]) {
      expect(await identified(shrink, true)).toEqual({ signature: shrunk, needs: KILL });
      expect(await identified(shrink, false)).toEqual({
        signature: unshrunk,
        needs: null,
        isUnexplained: true,
      });
    }
  });

  it('is not filed under a shrunk failure of its cell that does not explain it', () => {
    expect(pairs([UNEXPLAINED], [tracked(KILL)])).toEqual([[unshrunk, undefined]]);
    expect(pairs([found(KILL), UNEXPLAINED], [])).toEqual([
      [shrunk, undefined],
      [unshrunk, undefined],
    ]);
  });

  it('keeps its own history beside a shrunk failure, old or new', () => {
    for (const finding of [UNEXPLAINED, found(null)])
      for (const others of [[], [tracked(KILL)]])
        expect(pairs([finding, found(KILL)], [tracked(null), ...others])).toEqual([
          [shrunk, others[0]?.signature],
          [unshrunk, unshrunk],
        ]);
  });

  it('passes its history on when a later night shrinks it', () => {
    expect(pairs([found(KILL)], [tracked(null)])).toEqual([[shrunk, unshrunk]]);
  });

  it('names an acknowledged failure with its crash, but none with another crash', () => {
    const crashed = (message) => ({ ...UNEXPLAINED, crash: { source: 'exception', message, output: [] } });
    const failure = signatureOf(crashed('no such user'), { ...KILL, faults: ['disk-full', 'kill'] }, '');
    const run = { scenario: { nemeses: ['pause', 'kill', 'disk-full'] } };
    const noteOf = (message) =>
      unacknowledgedNote({ ...crashed(message), run }, [{ failure, reason: 'later' }]);
    expect(noteOf('no such user')).toContain(`failure ${failure} has the same crash`);
    expect(noteOf('no such order')).not.toContain('same crash');
  });

  it('says why an acknowledgement of its anomaly type does not apply', () => {
    const acknowledged = [{ failure: shrunk, reason: 'later' }];
    const noteWith = (nemeses) =>
      unacknowledgedNote({ ...UNEXPLAINED, run: { scenario: { nemeses } } }, acknowledged);
    expect(noteWith(['pause'])).toContain('a larger "shrink"');
    expect(noteWith(['pause', 'kill'])).toContain(`failure ${shrunk} has the same anomaly type`);
    expect(unacknowledgedNote(found(null), acknowledged)).toContain('"--resume"');
    expect(unacknowledgedNote(found(null, { run: null }), acknowledged)).toContain('only a simulated run');
    expect(unacknowledgedNote({ ...UNEXPLAINED, id: 'kv-lost' }, acknowledged)).toBeNull();
    expect(unacknowledgedNote(found({ faults: [], concurrency: true }), acknowledged)).toBeNull();
  });
});

it('with shrinking turned off, a run continues the shrunk failure of its cell', () => {
  expect(pairs([found(null)], [tracked(KILL)])).toEqual([[shrunk, shrunk]]);
});
