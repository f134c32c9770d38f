import { expect, it } from 'vitest';
import { noteRetiredSettings } from './retired-settings.ts';

async function notesFor(settings) {
  const declared = {
    ids: { doc: '', default: 'random', retired: true, formerName: 'names' },
    size: { doc: '', default: 1 },
  };
  const notes = [];
  const catalog = { target: async () => ({ plugin: { name: 'db', settings: declared } }) };
  await noteRetiredSettings(
    { target: 'db', settings },
    { catalog, observer: { note: (n) => notes.push(n) } },
  );
  return notes;
}

it.each(['ids', 'names'])('says that a value of %s is ignored', async (name) => {
  expect(await notesFor({ [name]: 'none' })).toEqual([
    'faultline: the setting ids is retired; db runs with random, not none',
  ]);
});

it('says nothing of the value that applies, or of other settings', async () => {
  expect(await notesFor({ ids: 'random', size: 2 })).toEqual([]);
});
