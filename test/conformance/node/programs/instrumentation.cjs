/** What metrics and tracing libraries use. */
const channels = require('node:diagnostics_channel');
const Module = require('node:module');
const path = require('node:path');
const { PerformanceObserver, monitorEventLoopDelay } = require('node:perf_hooks');
const v8 = require('node:v8');

const { require: realRequire } = Module.prototype;
Module.prototype.require = function (id) {
  console.log('require', id, path.basename(Module._resolveFilename(id, this)), this === module);
  return realRequire.call(this, id);
};
const http = require('node:http');
require('./modules/data.json');
Module.prototype.require = realRequire;

const { _resolveFilename: realResolve } = Module;
Module._resolveFilename = (id, ...rest) => realResolve(id.replace('@alias', './modules'), ...rest);
const realLoad = require.extensions['.js'];
require.extensions['.js'] = (loading, file) => {
  const { _compile } = loading;
  loading._compile = (text) => _compile.call(loading, `${text}\nexports.added = true;`, file);
  realLoad(loading, file);
};
console.log(
  require('@alias/flagged.cjs').added,
  module.children.length,
  module instanceof Module,
  require.main === module,
);

console.log(v8.getHeapSpaceStatistics()[0].space_size >= 0, v8.getHeapStatistics().heap_size_limit > 1e8);
console.log(Array.isArray(process._getActiveHandles()), Object.getOwnPropertyNames(Math).includes('floor'));
const histogram = monitorEventLoopDelay({ resolution: 1 });
console.log(histogram.enable(), histogram.enable(), histogram.mean);

async function main() {
  const observed = new Promise((resolve) =>
    new PerformanceObserver((list) => resolve(list.getEntriesByType('measure'))).observe({
      entryTypes: ['gc', 'measure'],
    }),
  );
  performance.mark('a', { startTime: 5 });
  performance.measure('m', { start: 'a', duration: 2 });
  console.log((await observed).map(({ name, startTime, duration }) => [name, startTime, duration]));
  while (histogram.count === 0) await new Promise((resolve) => setTimeout(resolve, 2));
  console.log(histogram.mean > 0, histogram.disable());

  channels.subscribe('http.server.request.start', ({ request }, name) => console.log(name, request.url));
  channels.subscribe('tracing:work:end', ({ result }) => console.log('traced', result));
  channels.tracingChannel('work').traceSync(() => 7, {});

  let [open, most] = [0, 0];
  const server = http.createServer((request, response) => {
    most = Math.max(most, ++open);
    response.on('finish', () => open--);
    setTimeout(() => request.pipe(response), 5);
  });
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { Agent, fetch: ownFetch, setGlobalDispatcher } = require('undici');
  // From undici 8, Node's own fetch rejects the dispatcher of an older package.
  const fetch = Number.parseInt(process.versions.undici, 10) < 8 ? globalThis.fetch : ownFetch;
  const dispatcher = new Agent({ connections: 1 });
  const echo = async (body, options) =>
    (await fetch(`http://127.0.0.1:${server.address().port}/x`, { method: 'POST', body, ...options })).text();
  console.log(await Promise.all(['a', 'b'].map((body) => echo(body, { dispatcher }))), most);
  setGlobalDispatcher(dispatcher);
  console.log(await Promise.all(['c', 'd'].map((body) => echo(body))), most);
  await dispatcher.close();
  server.close();
}
main();
