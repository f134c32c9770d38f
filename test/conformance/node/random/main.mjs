// Makes random calls, drawn from the seed in its argument, and prints what it observes. Nothing that it
// prints depends on how fast the machine is or how large its socket buffers are.
import { files } from './files.mjs';
import { sockets } from './sockets.mjs';
import { timers } from './timers.mjs';

const ROUNDS = 4;

/** Concurrent parts each take their own, so that the order of their draws does not matter. */
function randomOf(seed) {
  let state = Math.imul(seed, 0x9e3779b1) | 1;
  const int = (bound) => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) % bound;
  };
  const pick = (choices) => choices[int(choices.length)];
  const bytes = () => {
    const size = int(pick([2, 100, 100, 70_000, 600_000, 3_000_000]));
    return Buffer.alloc(size, `${int(1e9)} `);
  };
  return { int, pick, bytes, fork: () => randomOf(int(2 ** 31)) };
}

const random = randomOf(Number(process.argv[2]));
for (let round = 0; round < ROUNDS; round++) {
  const logs = await Promise.all([sockets, files].map((part) => part(random.fork())));
  for (const line of [...logs.flat(), ...(await timers(random.fork()))]) console.log(round, line);
}
