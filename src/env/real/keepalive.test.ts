import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Keepalive } from './keepalive.ts';

let calls: string[];
let watch: Keepalive;

beforeEach(() => {
  vi.useFakeTimers();
  calls = [];
  watch = new Keepalive({ onProbe: () => calls.push('ask'), onDead: () => calls.push('dead') });
});
afterEach(() => void vi.useRealTimers());

test('pings with the first message, and again only after an interval', () => {
  watch.onSend();
  watch.onSend();
  expect(calls).toEqual(['ask']);
  watch.onSign();
  watch.onSend();
  expect(calls).toEqual(['ask']);
  vi.advanceTimersByTime(300);
  expect(calls).toEqual(['ask']);
  watch.onSend();
  expect(calls).toEqual(['ask', 'ask']);
});

test('a connection is dead after a second without a reply, unless it is idle', () => {
  vi.advanceTimersByTime(60_000);
  watch.onSend();
  vi.advanceTimersByTime(999);
  expect(calls).toEqual(['ask']);
  vi.advanceTimersByTime(1);
  expect(calls).toEqual(['ask', 'dead']);
  vi.advanceTimersByTime(60_000);
  expect(calls).toEqual(['ask', 'dead']);
});

test('an abandoned connection is no longer pinged', () => {
  watch.onSend();
  watch.stop();
  vi.advanceTimersByTime(60_000);
  expect(calls).toEqual(['ask']);
});
