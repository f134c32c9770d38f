import { expect, it } from 'vitest';
import { quietContext } from './context.ts';
import { noteUncheckedInvariants } from './unchecked-invariants.ts';

const invariants = () => [];

it.each([
  [{ kind: 'server', invariants }, false, 1],
  [{ kind: 'server', invariants }, true, 0],
  [{ kind: 'server' }, false, 0],
])("notes that a real deployment skips a server's invariants (%#)", async (plugin, deterministic, count) => {
  const notes = [];
  const catalog = { target: () => ({ plugin }), find: () => ({ plugin: { deterministic } }) };
  const context = { ...quietContext(undefined, (note) => notes.push(note)), catalog };
  await noteUncheckedInvariants({ target: 'mine', on: 'local' }, context);
  expect(notes).toHaveLength(count);
});

it('notes that invariants are turned off', async () => {
  const notes = [];
  const catalog = { target: () => ({ plugin: { kind: 'env', invariants } }) };
  const context = { ...quietContext(undefined, (note) => notes.push(note)), catalog };
  await noteUncheckedInvariants({ target: 'mine', on: 'sim', invariants: false }, context);
  expect(notes).toEqual([expect.stringContaining('not checked (--no-invariants)')]);
});
