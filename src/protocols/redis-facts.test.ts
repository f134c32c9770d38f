import { expect, it } from 'vitest';
import { redisFacts } from './redis-facts.ts';

it.each([
  ['SETRANGE a 0 x', { kind: 'write', writes: ['a'] }],
  ['ZREMRANGEBYSCORE a 0 1', { kind: 'write', change: 'removes' }],
  ['ZSCORE a x', { kind: 'read', reads: ['a'] }],
  ['hvals user:7', { kind: 'read', name: 'HVALS user:*' }],
  ['MSET a 1 b 2', { change: 'replaces', writes: ['a', 'b'] }],
  ['XREADGROUP GROUP g c STREAMS a b > >', { change: 'takes', writes: ['a', 'b'] }],
  ['XGROUP CREATE a g $', { kind: 'write', writes: ['a'] }],
  ['PUBLISH news 1', { change: 'adds', writes: ['news'] }],
  ['WATCH a', { kind: 'other', keys: ['a'] }],
  ['DISCARD', { kind: 'rollback' }],
  ['MODULE.CALL a', { kind: 'write', change: 'unknown' }],
  ['constructor', { kind: 'write' }],
  ['AUTH secret', { name: 'AUTH', kind: 'other', isHousekeeping: true }],
  ['EVALSHA abc 0 secret', { name: 'EVALSHA', kind: 'write' }],
  ['EVALSHA abc 1e15 lock:a', { name: 'EVALSHA lock:*', writes: ['lock:a'] }],
  ['FCALL_RO f 1 a', { kind: 'read', reads: ['a'] }],
])('interprets %s', (text, expected) => {
  expect(redisFacts(text.split(' '))).toMatchObject(expected);
});

it.each([
  ["-- redis.call('DEL', 'a')\nredis.log('redis') return redis.call('get', KEYS[2])", []],
  [`redis.pcall("GET", KEYS[1]) server.call('DEL', KEYS[2])`, ['b']],
  ["redis.call('SET', key, 1)", ['a', 'b']],
  ["redis.call('GET' .. 'DEL', 'a')", ['a', 'b']],
  ["local r = redis redis.call('GET', 'a') r.call('DEL', 'a')", ['a', 'b']],
])('finds what the script %j may write', (source, writes) => {
  const expected = { kind: writes.length > 0 ? 'write' : 'read', writes };
  expect(redisFacts(['EVAL', source, '2', 'a', 'b'])).toMatchObject(expected);
  expect(redisFacts(['EVALSHA', 'abc', '2', 'a', 'b'], source)).toMatchObject(expected);
});
