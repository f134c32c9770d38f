/** What native programs share across nodes and across restarts. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { CAN_RUN_GUESTS, inWorld, Scratch, withGuests } from '../conformance/native/guest.ts';

/** Counts its runs in a segment or a mapped file. With `hold`, it keeps the file's locks and its mapping. */
const COUNTER = `
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <unistd.h>
int main(int count, char **words) {
  if (!strcmp(words[1], "segment"))
    return printf("%d", ++*(int *)shmat(shmget(7, 4, IPC_CREAT | 0600), 0, 0)) < 0;
  int file = open(words[1], O_RDWR | O_CREAT, 0600);
  ftruncate(file, 4);
  volatile int *runs = mmap(0, 4, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (!strcmp(words[2], "wait")) flock(file, LOCK_EX);
  if (!strcmp(words[2], "try")) printf("%d %d ", flock(file, LOCK_EX | LOCK_NB), lockf(file, F_TLOCK, 0));
  printf("%d", ++*runs);
  if (strcmp(words[2], "hold")) return 0;
  flock(file, LOCK_EX), lockf(file, F_LOCK, 0), fflush(stdout);
  while (*runs == 1) usleep(1000);
  printf(" then %d", *runs), fflush(stdout), pause();
}`;

describe.runIf(CAN_RUN_GUESTS)(withGuests('native programs'), () => {
  const scratch = new Scratch();
  let counter = '';
  beforeAll(() => {
    counter = scratch.compile('counter', COUNTER);
  });
  afterAll(() => scratch.remove());

  it.each(['segment', '/dev/shm/runs'])('find %s after a kill, but not after a power failure', (where) => {
    inWorld({ nodes: ['n1', 'n2'] }, (guests) => {
      const count = (node) => guests.run([counter, where, ''], { node }).stdout;
      const runs = ['kill', 'crash', 'kill'].map((fault) => {
        const result = count('n1');
        guests.world[fault](guests.world.machine('n1'));
        return result;
      });
      expect([...runs, count('n2')]).toEqual(['1', '2', '1', '1']);
    });
  });

  it('share the locks and the pages of a file across nodes, until the holder loses power', () => {
    inWorld({ nodes: ['n1', 'n2'] }, (guests) => {
      const holder = guests.start([counter, '/tmp/runs', 'hold']);
      guests.runUntil(() => holder.stdout !== '');
      expect(guests.run([counter, '/tmp/runs', 'try'], { node: 'n2' }).stdout).toBe('-1 -1 2');
      const waiter = guests.run([counter, '/tmp/runs', 'wait'], { node: 'n2' });
      expect([holder.stdout, waiter.exit]).toEqual(['1 then 2', undefined]);
      guests.world.crash(guests.world.machine('n1'));
      guests.runUntil(() => waiter.exit !== undefined);
      expect(waiter.stdout).toBe('3');
      expect(guests.kernel.files.use.machines.get(guests.world.machine('n2')).shared.maps).toBe(2);
    });
  });
});
