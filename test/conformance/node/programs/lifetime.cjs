// cases: return exit throw tick microtask reject handled await signal caught-signal emitter
const EventEmitter = require('node:events');

process.on('exit', (code) => console.log('exit', code));
const fail = () => {
  throw new Error('boom');
};
const cases = {
  return: () => (process.exitCode = 3),
  exit() {
    setTimeout(() => console.log('never'));
    try {
      process.exit(4);
    } finally {
      console.log('never');
    }
  },
  throw: () => setTimeout(fail),
  tick: () => process.nextTick(fail),
  microtask: () => queueMicrotask(fail),
  reject: async () => fail(),
  handled() {
    process.on('uncaughtException', (error, origin) => console.log(error.message, origin));
    setTimeout(fail, 1);
    setTimeout(async () => fail(), 30);
    setTimeout(() => {
      process.on('unhandledRejection', (reason) => console.log('rejection', reason));
      Promise.reject(7);
    }, 60);
  },
  await() {
    const rejected = Promise.reject(new Error('handled in time'));
    process.nextTick(() => rejected.catch(({ message }) => console.log(message)));
  },
  signal() {
    setInterval(() => {}, 1000);
    try {
      process.kill(2 ** 22 + 1, 0);
    } catch (error) {
      console.log(error.code, process.kill(process.pid, 0));
    }
    process.kill(process.pid, 'SIGTERM');
  },
  'caught-signal'() {
    const timer = setInterval(() => {}, 1000);
    process.on('SIGTERM', (name) => console.log(name, clearInterval(timer)));
    process.kill(process.pid);
  },
  emitter: () => new EventEmitter().emit('error', new Error('no listener')),
};
console.log('started');
cases[process.argv[2]]();
