// Warnings, signals, implied headers, JSON imports and a global that sloppy code has just created.
const { EventEmitter, once } = require('node:events');

async function main() {
  process.on('warning', ({ name }) => console.log(name));
  new EventEmitter().setMaxListeners(1).on('a', main).on('a', main);
  const old = require('node:util').deprecate((n) => n + 1, 'old');
  console.log(old(1), old(2), Date.length, process.kill(process.ppid, 0));
  clearTimeout(setTimeout(main, 2 ** 31));

  const rejected = Promise.reject(new Error('late'));
  process.once('unhandledRejection', () => setTimeout(() => rejected.catch(() => {})));
  await once(process, 'rejectionHandled');

  const server = require('node:http').createServer(({ headers }, response) =>
    response.end([headers.pragma, headers['cache-control'], headers['accept-encoding']].join()),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  for (const init of [
    { cache: 'no-store' },
    { cache: 'no-cache' },
    { headers: { 'If-Match': 'a', range: 'b' } },
  ]) {
    const response = await fetch(`http://127.0.0.1:${server.address().port}`, init);
    console.log(await response.text(), await (async () => response.headers.set('a', 'b'))().catch(String));
  }
  process.kill(process.pid, 'SIGHUP');
  server.close();

  console.log(await import('./modules/data.json').catch((error) => error.code));
  Function('created = 1')();
  console.log(globalThis.created);
}
const alive = setInterval(() => {}, 1000);
let signal;
process.on('SIGHUP', (...args) => {
  signal = args;
  clearInterval(alive);
});
process.on('exit', () => console.log(signal));
main();
