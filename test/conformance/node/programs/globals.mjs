// Globals that a program replaces, and those that would otherwise reach the real process.
import { createHistogram } from 'node:perf_hooks';

const { Response: Original, Promise: Native } = globalThis;
Object.defineProperty(globalThis, 'Response', { value: class Light {} });
globalThis.Promise = class Library extends Native {};
console.log(Response.name, Promise.name, Original === Response);
globalThis.Promise = Native;

await new Promise((resolve) => {
  new PerformanceObserver((list) => resolve(console.log(list.getEntries()[0].name))).observe({
    type: 'mark',
  });
  performance.mark('observed');
});

// What goes to standard error must repeat in the simulator, but may differ from Node's.
const histogram = createHistogram();
histogram.recordDelta();
await new Promise((resolve) => setTimeout(resolve, 5));
histogram.recordDelta();
console.error(histogram.max, new File([], 'name').lastModified, new Event('type').timeStamp);
console.log(histogram.count, new File([], 'name', { lastModified: 7 }).lastModified);

const { port1, port2 } = new MessageChannel();
const sent = { list: [1] };
port1.postMessage(sent);
sent.list.push(2);
console.log(port2.hasRef());
port2.onmessage = ({ data }) => {
  console.log(data, port2.hasRef());
  port2.postMessage('reply');
};
port1.on('message', (text) => {
  console.log(text);
  port1.close();
});
port2.on('close', () => console.log('closed'));

// Classes of the program's own that have the names of shared objects.
export function assign(Node, Hash) {
  Node.count = Hash.prototype.count = 1;
}
