/** The order of ticks, microtasks, immediates and timers, and the timer objects. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { once } from 'node:events';
import timers from 'node:timers/promises';
import { promisify } from 'node:util';

const order = [];
await new Promise((resolve) => {
  setTimeout(() => {
    setTimeout(() => resolve(order.push('timeout')), 0);
    setImmediate(() => {
      order.push('immediate 1');
      process.nextTick(() => order.push('its tick'));
    });
    setImmediate(() => order.push('immediate 2'));
    clearImmediate(setImmediate(() => order.push('cleared')));
    Promise.resolve().then(() => {
      order.push('promise');
      process.nextTick(() => order.push('tick after microtasks'));
    });
    queueMicrotask(() => order.push('microtask'));
    process.nextTick((word) => order.push(word), 'tick');
  }, 1);
});
console.log(order);

const timer = setTimeout(() => console.log('never'), 5);
console.log(timer.hasRef(), timer.unref().hasRef(), timer.ref().hasRef(), typeof +timer);
clearTimeout(+timer);

let ticks = 0;
await new Promise((resolve) =>
  setInterval(function () {
    if (++ticks === 3) resolve(clearInterval(this));
  }, 2),
);
let fired = 0;
await new Promise((resolve) => {
  const again = setTimeout(() => (++fired < 2 ? again.refresh() : resolve()), 1);
});
console.log(ticks, fired, await promisify(setTimeout)(1, 'promisified'), await timers.setImmediate('soon'));

const signal = AbortSignal.timeout(2);
await timers.setTimeout(60_000, 0, { signal }).catch((error) => console.log(error.code, error.cause.name));
console.log(signal instanceof AbortSignal, AbortSignal.abort().aborted);
for await (const value of timers.setInterval(1, 'interval')) {
  console.log(value);
  break;
}
try {
  setTimeout('code');
} catch (error) {
  console.log(error.code);
}

const storage = new AsyncLocalStorage();
const inContext = (id) =>
  storage.run(id, () => new Promise((done) => setTimeout(() => done(storage.getStore()))));
console.log(await Promise.all([inContext('a'), inContext('b')]), storage.getStore());

const [startMs, startNs, startDate] = [performance.now(), process.hrtime.bigint(), Date.now()];
while (Date.now() - startDate < 5);
console.log('busy wait', performance.now() - startMs >= 3, process.hrtime.bigint() - startNs >= 3_000_000n);
let isDue = false;
setTimeout(() => (isDue = true), 20);
while (!isDue) await timers.setImmediate();

setTimeout(() => console.log('an unreferenced timer does not keep it alive'), 60_000).unref();
await once(process, 'beforeExit');
console.log('before exit');
