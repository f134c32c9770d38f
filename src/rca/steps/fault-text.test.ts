import { expect, it } from 'vitest';
import { parameterTexts } from './fault-text.ts';

it.each([
  [1, 0, 'will crash right before its next rename'],
  [1, 1, 'will crash right after its next rename'],
  [2, 3, 'will crash 2 file calls after its 2nd rename from now'],
  [12, 0, 'will crash right before its 12th rename from now'],
])(
  'says when a crash point with occurrence %i and %i later calls takes effect',
  (occurrence, callsLater, text) => {
    expect(parameterTexts({ kind: 'crash-point' }, { before: 'rename', occurrence, callsLater })).toEqual([
      `${text}, or else at the heal`,
    ]);
  },
);

it('calls the crash point sync-folder a directory sync', () => {
  expect(parameterTexts({ kind: 'crash-point' }, { before: 'sync-folder' })[0]).toContain(
    'its next directory sync',
  );
});

it('omits the selector of the victims', () => {
  expect(parameterTexts({ kind: 'clock' }, { target: 'primaries', ratio: 5 })).toEqual(['ratio: 5']);
});
