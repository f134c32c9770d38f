/** A module with top-level await. */
import { setTimeout as sleep } from 'node:timers/promises';
import { count } from './counter.mjs';

export const awaited = `é ${(await sleep(1, 'awaited')).toUpperCase()} ${(await 2) * 3 + count}`;
export const collected = [];
for await (const each of [sleep(1, 'a'), 'b']) collected.push(each);
