/** What Node does depends on timing here, so only the simulator runs these. */
import { describe, expect, it } from 'vitest';
import { inSimulator } from './harness.ts';
import { projectOf } from './project.ts';

const PRELUDE = `import fs from 'node:fs'; import net from 'node:net'; import zlib from 'node:zlib';
import { once } from 'node:events'; import timers from 'node:timers/promises'; const sleep = timers.setTimeout;\n`;

async function outputOf(code) {
  const { stdout, stderr, status } = await inSimulator(
    `${projectOf({ 'main.mjs': PRELUDE + code })}/main.mjs`,
  );
  expect(status, stderr).toBe(0);
  return stdout.trim();
}

describe('the idle timeout of a socket with a large write', () => {
  const transfer = (onData) => `
    const server = net.createServer((socket) =>
      socket.on('error', () => {}).setTimeout(400, () => { console.log('timeout'); process.exit(); }).end(Buffer.alloc(8 << 20)));
    await once(server.listen(80), 'listening');
    const client = net.connect(80).on('data', ${onData}).on('end', () => { console.log('complete'); process.exit(); });`;

  it('is postponed while the peer reads', async () =>
    expect(await outputOf(transfer('() => { client.pause(); setTimeout(() => client.resume(), 20); }'))).toBe(
      'complete',
    ));

  it('fires when the peer stops reading', async () =>
    expect(await outputOf(transfer('() => client.pause()'))).toBe('timeout'));
});

describe('an immediate', () => {
  const winners = (wait, work) => `
    const fd = fs.openSync('x', 'w'), first = new Set();
    for (let i = 0; i < 40; i++) {
      await ${wait};
      first.add(await new Promise((done) => { setImmediate(done, 'immediate'); ${work}('x', () => done('work')); }));
      await sleep(100);
    }
    console.log([...first].sort().join());`;

  it.each(['fs.write.bind(fs, fd)', 'zlib.gzip'])('races with %s when a timer starts both', async (work) =>
    expect(await outputOf(winners('sleep(1)', work))).toBe('immediate,work'),
  );

  it('comes first when an I/O callback starts both', async () =>
    expect(await outputOf(winners("fs.promises.stat('.')", 'fs.write.bind(fs, fd)'))).toBe('immediate'));
});

it('an event-loop monitor records its resolution, and a blocking call', async () => {
  const code = `const histogram = (await import('node:perf_hooks')).monitorEventLoopDelay({ resolution: 20 });
    histogram.enable();
    await sleep(110);
    const quiet = [histogram.count, Math.round(histogram.mean / 1e6)];
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 290);
    await sleep(1);
    console.log(...quiet, Math.round(histogram.max / 1e7) * 10);`;
  expect(await outputOf(code)).toBe('5 20 300');
});

it.each([
  ["fs.promises.appendFile('log', data)", '512,1024,1536'],
  ["fs.promises.open('log', 'w').then((handle) => handle.writeFile(data))", '512,1024,1536'],
  ["new Promise((done) => fs.writeFile('log', data, done))", '1536'],
])('%s grows the file to %s KiB', async (write, sizes) => {
  const code = `const data = Buffer.alloc(1536 << 10), sizes = new Set();
    fs.writeFileSync('log', '');
    const poll = () => { sizes.add(fs.statSync('log').size >> 10); setImmediate(poll).unref(); }; poll();
    await ${write}; await sleep(10); sizes.delete(0);
    console.log([...sizes].join());`;
  expect(await outputOf(code)).toBe(sizes);
});
