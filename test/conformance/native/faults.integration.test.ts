/** What a guest's sockets and waits do under faults, and over times that only a virtual clock can assert. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CAN_RUN_GUESTS, type GuestWorld, inWorld, Scratch, simulate, withGuests } from './guest.ts';

const here = (name: string) => fileURLToPath(new URL(name, import.meta.url));
const INTERRUPTED = 'result: Interrupted system call';
const IN_USE = 'result: Address already in use';
const BOUND = 'result = 0';
const scratch = new Scratch();
let program = '';

function runFor(guests: GuestWorld, seconds: number): void {
  let isOver = false;
  guests.world.wakeAt(guests.world.nowNs + seconds * 1e9, () => (isOver = true));
  guests.runUntil(() => isOver);
}

function resultAfterPause(name: string, seconds: number): string {
  return inWorld({}, (guests: GuestWorld) => {
    const result = guests.start([program, name]);
    const machine = guests.world.machine('n1');
    runFor(guests, 1);
    guests.world.pause(machine);
    runFor(guests, seconds);
    expect(result.stdout).toBe('ready\n');
    guests.world.resume(machine);
    guests.runUntil(() => result.exit !== undefined);
    return result.stdout.split('\n')[1];
  });
}

/** Whether a server can listen again after a fault that has ended its connection. */
function restart({ fault = 'kill', before = 'none', after = before, afterS = 1, clientClosesS = 0 }): string {
  return inWorld({ nodes: ['n1', 'n2'] }, (guests: GuestWorld) => {
    const server = guests.start([program, 'serve', before]);
    guests.runUntil(() => server.stdout === 'ready\n');
    guests.start([program, 'visit', `${clientClosesS}`], { node: 'n2' });
    expect(guests.runUntil(() => server.stdout.endsWith('accepted\n'))).toBe(true);
    guests.world[fault](guests.world.machine('n1'));
    runFor(guests, afterS);
    return guests.run([program, 'bind', after]).stdout.split('\n')[0];
  });
}

describe.runIf(CAN_RUN_GUESTS)(withGuests('a guest'), () => {
  beforeAll(() => {
    program = scratch.compile('faults', readFileSync(here('faults.c'), 'utf8'), here('programs'));
  });
  afterAll(() => scratch.remove());

  it.each([
    ['epoll_wait', INTERRUPTED],
    ['epoll_pwait', INTERRUPTED],
    ['sigwaitinfo', INTERRUPTED],
    ['semop', INTERRUPTED],
    ['timed_accept', INTERRUPTED],
    ['timed_read', INTERRUPTED],
    ['timed_write', INTERRUPTED],
    ['timed_recvmmsg', INTERRUPTED],
    ['partial_read', 'result = 3'],
    ['partial_write', 'result = 65536'],
    ['read', 'result = 1'],
    ['poll', 'result = 1'],
    ['nanosleep', 'result = 0'],
  ])('that is paused in %s gets "%s", even if its timeout passes meanwhile', (name, expected) => {
    expect([1, 10].map((seconds) => resultAfterPause(name, seconds))).toEqual([expected, expected]);
  });

  it.each([
    [{ afterS: 59 }, IN_USE],
    [{ afterS: 61 }, BOUND],
    [{ afterS: 89, clientClosesS: 30 }, IN_USE],
    [{ afterS: 59, clientClosesS: 100 }, IN_USE],
    [{ afterS: 61, clientClosesS: 100 }, BOUND],
    [{ afterS: 71, clientClosesS: 70 }, BOUND],
    [{ fault: 'crash' }, BOUND],
    [{ before: 'SO_REUSEADDR' }, BOUND],
    [{ before: 'SO_REUSEPORT' }, BOUND],
    [{ after: 'SO_REUSEADDR' }, IN_USE],
    [{ before: 'SO_REUSEADDR', after: 'none' }, IN_USE],
  ])('that binds its port again after %j gets "%s"', (scenario, expected) => {
    expect(restart(scenario)).toBe(expected);
  });

  it('has a partial segment held for 200 ms under TCP_CORK', () => {
    expect(simulate([program, 'cork']).stdout).toBe(
      'held 0.2\npushed 0.0\nfull 0.0\nqueued 3\nuncorked 0.0\ndone\n',
    );
  });

  it('waits in the last close under SO_LINGER, until its data is sent or the time is over', () => {
    expect(simulate([program, 'linger']).stdout).toBe('sent 0.0\ncopy 0.0\nunread 2.0\nread 1.0\ndone\n');
  });
});
