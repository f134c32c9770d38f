// Timers of one length run in the order in which they were set, however late they are. So do immediates.
const DELAY_MS = 2;
const CALLS = 40;

const KINDS = {
  timers: [
    (fn) => setTimeout(fn, DELAY_MS),
    (fn) => {
      let ticks = 0;
      const interval = setInterval(() => {
        if (++ticks === 3) clearInterval(interval);
        fn();
      }, DELAY_MS);
      return interval;
    },
  ],
  immediates: [(fn) => setImmediate(fn)],
};

function tree(random, setters, log) {
  const pending = new Map();
  let calls = 0;
  const act = (isTick) => {
    for (let count = 1 + random.int(3); count > 0 && calls < CALLS; count--) {
      const id = calls++;
      const [otherId, other] = random.pick([...pending, []]);
      const choice = random.int(10);
      const fire = () => {
        log.push(id);
        act(choice < 2);
      };
      if (choice === 0) process.nextTick(fire);
      else if (choice === 1) queueMicrotask(fire);
      // Node picks the next timer before it runs ticks, so whether a tick can postpone it depends on timing.
      else if (choice === 2 && !isTick && other?.refresh && !other._destroyed) {
        log.push(`refresh ${otherId}`);
        other.refresh();
      } else if (choice === 3 && other !== undefined) {
        log.push(`clear ${otherId}`);
        (other.refresh ? clearTimeout : clearImmediate)(other);
        pending.delete(otherId);
      } else pending.set(id, random.pick(setters)(fire));
    }
  };
  setters[0](act);
}

export async function timers(random) {
  const lines = [];
  for (const [kind, setters] of Object.entries(KINDS)) {
    const log = [];
    tree(random, setters, log);
    await new Promise((resolve) => process.once('beforeExit', () => setImmediate(resolve)));
    lines.push(`${kind}: ${log.join(', ')}`);
  }
  return lines;
}
