import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Keepalive } from './keepalive.ts';

let said: string[];
let watch: Keepalive;

beforeEach(() => {
  vi.useFakeTimers();
  said = [];
  watch = new Keepalive({ onProbe: () => said.push('ask'), onDead: () => said.push('dead') });
});
afterEach(() => void vi.useRealTimers());

test('asks with the first message, and again only after a quiet while', () => {
  watch.onSend();
  watch.onSend();
  expect(said).toEqual(['ask']);
  watch.onSign();
  watch.onSend();
  expect(said).toEqual(['ask']);
  vi.advanceTimersByTime(300);
  expect(said).toEqual(['ask']);
  watch.onSend();
  expect(said).toEqual(['ask', 'ask']);
});

test('a line without a sign for a second is dead, one over which nothing is sent is not', () => {
  vi.advanceTimersByTime(60_000);
  watch.onSend();
  vi.advanceTimersByTime(999);
  expect(said).toEqual(['ask']);
  vi.advanceTimersByTime(1);
  expect(said).toEqual(['ask', 'dead']);
  vi.advanceTimersByTime(60_000);
  expect(said).toEqual(['ask', 'dead']);
});

test('a connection that is given up is not asked for any more', () => {
  watch.onSend();
  watch.stop();
  vi.advanceTimersByTime(60_000);
  expect(said).toEqual(['ask']);
});
