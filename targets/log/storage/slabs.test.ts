import { expect, it } from 'vitest';
import { type Room, Slabs } from './slabs.ts';

it('needs no more than twice the memory that is in use, however much passes through it', () => {
  const [roomBytes, kept] = [1000, 100];
  const slabs = new Slabs(roomBytes * kept);
  const rooms: Room[] = [];
  const buffers = new Set<Uint8Array>();
  for (let i = 0; i < 200 * kept; i++) {
    rooms.push(slabs.take(roomBytes));
    buffers.add(rooms.at(-1)!.slab.buffer);
    if (rooms.length > kept) slabs.release(rooms.shift()!);
    slabs.endTurn();
  }
  expect([...buffers].reduce((sum, { length }) => sum + length, 0)).toBeLessThan(2 * roomBytes * kept);
});
