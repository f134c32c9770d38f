import { describe, expect, it } from 'vitest';
import { Differences } from './differences.ts';
import { Trail } from './trail.ts';
import { transfersOf } from './transfers.ts';

const bytes = (text, digit) => (text === null ? null : new TextEncoder().encode(text.replaceAll('#', digit)));

/** `#` in the data stands for the value, which is 1 in the run and 2 in its replay. */
function trailOf(steps, parted = steps) {
  const run = (list, digit) => ({
    history: { length: 0 },
    actions: list.map((step, at) => ({
      node: 'n1',
      timeNs: at,
      ...step,
      ...(step.data !== undefined && { data: bytes(step.data, digit) }),
      ...(step.losses && {
        losses: step.losses.map((loss) => ({ ...loss, after: bytes(loss.after, digit) })),
      }),
    })),
  });
  const own = run(steps, '1');
  return new Trail(new Differences(own, run(parted, '2')), transfersOf(own.actions), ['n1']);
}

function fate(...steps) {
  const { state, removal, copy } = trailOf(steps).holding('n1', steps.length);
  return [state, removal, copy?.file.path].filter(Boolean).join(' ');
}

const call = (name, paths, more) => ({ kind: 'file', call: name, paths, ...more });
const write = (path, offset, data, changes = 1, file = 1) =>
  call('write', [path], { file, offset, data, changes });
const sync = (path, durableChanges = 1) => call('fsync', [path], { file: 1, durableChanges });
const powerLoss = (path, after, more) => ({
  kind: 'power-loss',
  losses: [{ path, file: 1, after, ...more }],
});
const value = write('wal', 2, 'a#b');

describe('a stored copy', () => {
  it('is durable once a sync covers its write', () => {
    expect(fate(value)).toBe('written wal');
    expect(fate(value, sync('wal', 0))).toBe('written wal');
    expect(fate(value, { ...sync('wal'), error: 'EIO' })).toBe('written wal');
    expect(fate(value, sync('wal'))).toBe('durable wal');
    expect(fate(value, call('syncfs', ['.']))).toBe('durable wal');
  });

  it('ends when its own bytes are overwritten or cut off', () => {
    expect(fate(value, write('wal', 4, 'c', 2))).toBe('written wal');
    expect(fate(value, write('wal', 3, 'c', 2))).toBe('removed overwritten wal');
    expect(fate(value, call('truncate', ['wal'], { bytes: 4 }))).toBe('written wal');
    expect(fate(value, call('truncate', ['wal'], { bytes: 3 }))).toBe('removed truncated wal');
  });

  it('moves with its file and its directory', () => {
    const moved = [write('tmp/wal', 0, '#'), call('rename', ['tmp', 'db'])];
    expect(fate(...moved, call('unlink', ['tmp/wal']))).toBe('written db/wal');
    expect(fate(...moved, call('unlink', ['db/wal']))).toBe('removed deleted db/wal');
    expect(fate(...moved, call('rename', ['new', 'db/wal']))).toBe('removed replaced db/wal');
  });

  it('survives in a snapshot, or on another page', () => {
    expect(fate(value, write('snapshot', 0, '#', 1, 2), call('unlink', ['wal']))).toBe('written wal');
    const trail = trailOf([value, sync('wal'), write('wal', 10, '#', 2), write('wal', 3, 'c', 3)]);
    expect(trail.holding('n1', 4)).toMatchObject({ state: 'durable', since: 1 });
  });

  it('is lost in a power failure only if its bytes or its name are', () => {
    expect(fate(value, powerLoss('wal', '..a#'))).toBe('durable wal');
    expect(fate(value, powerLoss('wal', '..a'))).toBe('removed power wal');
    expect(fate(value, powerLoss('wal', '..a1'))).toBe('removed power wal');
    expect(fate(value, sync('wal'), powerLoss('wal', null, { isNameLost: true }))).toBe('removed name wal');
    expect(fate({ ...value, kind: 'mapped-write' }, powerLoss('wal', '.....'))).toBe('removed power wal');
  });

  it('returns if a power failure undoes its removal', () => {
    const undone = powerLoss('wal', '..a#b', { file: undefined, isNameLost: true });
    expect(fate(value, sync('wal'), call('unlink', ['wal']), undone)).toBe('durable wal');
  });

  it('is lost with the disk', () => {
    expect(fate(value, sync('wal'), { kind: 'wipe' })).toBe('removed wipe wal');
  });
});

it('knows nothing after the runs have parted ways', () => {
  const trail = trailOf([sync('wal'), value], [call('unlink', ['wal']), value]);
  expect(trail.differences.end).toBe(0);
  expect(trail.holding('n1', 2).state).toBe('never');
});
