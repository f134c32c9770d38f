/** What programs see of a proxy outage, and of the step faults that end a connection. */
import { describe, expect, it, vi } from 'vitest';
import { simProxyFaults } from '../../src/deployments/sim/faults/connection-faults.ts';
import { SimStepFaults } from '../../src/deployments/sim/faults/step-faults.ts';
import { TRAFFIC } from '../../src/protocols/testing/traffic.ts';
import { TwoNodes } from './two-nodes.ts';

const LINK = [{ from: 'n1', to: 'n2' }];
const command = (name) => `*2\r\n$${name.length}\r\n${name}\r\n$1\r\nk\r\n`;
const PIPELINE = command('GET') + command('INCR');
const SERVER = `net.createServer((socket) => {
  let bytes = 0;
  socket.on('error', () => {}).on('data', ({ length }) => {
    if ((bytes += length) === ${PIPELINE.length}) log('processed'), socket.write('+a\\r\\n:12345\\r\\n');
  });
}).listen(80);`;
/** It connects again two seconds after each connection has ended. */
const CLIENT = `(function connect() {
  let [text, ending] = ['', 'EOF'];
  const socket = net.connect(80, 'n2', () => socket.write(${JSON.stringify(PIPELINE)}))
    .on('data', (data) => (text += data)).on('error', ({ code }) => (ending = code))
    .on('close', () => (log(text.replaceAll('\\r\\n', ' ') + ending), setTimeout(connect, 2000)));
})();`;
const bytes = (text) => `Buffer.from(${JSON.stringify(text)}, 'latin1')`;
const SILENT = "net.createServer((socket) => socket.on('error', () => {}).resume()).listen(80);";

async function withServer(server = SERVER) {
  const nodes = new TwoNodes();
  const proxy = simProxyFaults(nodes.world, nodes.network, nodes.world.machine('n1'));
  const steps = new SimStepFaults(nodes.world, nodes.network, () => {});
  await nodes.start('n2', server);
  return { nodes, proxy, steps };
}

describe('a proxy outage', () => {
  it.each([
    ['close', ['+a :12345 EOF', 'EOF'], []],
    ['reset', ['+a :12345 ECONNRESET', 'ECONNRESET'], []],
    ['silent', ['+a :12345 EOF'], ['EOF']],
  ])('in the mode %s', async (mode, during, atHeal) => {
    const { nodes, proxy } = await withServer();
    await nodes.start('n1', CLIENT);
    expect(proxy.fail(LINK, { mode, closeAfterMs: 100 }).count).toBe(1);
    await nodes.run(3);
    expect(nodes.output.splice(0)).toEqual(['processed', ...during]);
    expect(proxy.heal().count).toBe(1);
    await nodes.run(3);
    expect(nodes.output).toEqual([...atHeal, 'processed']);
  });

  it('spares other ports, and the connections that the node itself has opened', async () => {
    const { nodes, proxy } = await withServer();
    await nodes.start('n1', CLIENT);
    const links = [
      { from: 'n2', to: 'n1' },
      { from: 'n1', to: 'n2', port: 81 },
    ];
    expect(proxy.fail(links, { mode: 'close' }).count).toBe(0);
  });

  it('accepts for a dead node, and resets a blocked writer that ignores the close', async () => {
    const { nodes, proxy } = await withServer();
    nodes.kill('n2');
    proxy.fail(LINK, { mode: 'silent' });
    await nodes.start(
      'n1',
      `const socket = net.connect({ port: 80, host: 'n2', allowHalfOpen: true });
       socket.write(Buffer.alloc(600_000));
       setInterval(() => socket.write('x'), 300);
       log(await failure(socket));`,
    );
    expect(nodes.output).toEqual([]);
    proxy.heal();
    await nodes.run(2);
    expect(nodes.output).toEqual(['EPIPE']);
  });
});

it.each([
  [{ action: 'close', at: 'request' }, ['EOF']],
  [{ action: 'close', step: 'INCR' }, ['processed', '+a EOF']],
  [{ action: 'close', skip: 1 }, ['processed', '+a EOF']],
  [{ action: 'cut', step: 'INCR' }, ['processed', '+a :123EOF']],
  [{ action: 'cut', keepRatio: 0, ending: 'reset' }, ['processed', '+ECONNRESET']],
  [{ action: 'cut', keepRatio: 1 }, ['processed', '+a :12345\rEOF']],
])('the step fault %j', async (fault, expected) => {
  const { nodes, steps } = await withServer();
  steps.arm({ nodes: ['n1'], step: '*', at: 'reply', times: 2, ...fault });
  await nodes.start('n1', CLIENT);
  expect(nodes.output).toEqual(expected);
  expect(steps.heal().count).toBe(1);
});

it('a fault in the recovery spares the first connection, and then hits each reconnection', async () => {
  const { nodes, steps } = await withServer();
  steps.arm({ action: 'close', nodes: ['n1'], step: '*', at: 'request', phase: 'recovery', times: 2 });
  await nodes.start('n1', CLIENT);
  nodes.connections.reset(LINK);
  await nodes.run(7);
  expect(nodes.output).toEqual(['processed', '+a :12345 ECONNRESET', 'EOF', 'EOF', 'processed']);
});

it('a fault that ends a pool also closes the idle connections', async () => {
  const { nodes, steps } = await withServer();
  steps.arm({ action: 'close', nodes: ['n1'], step: '*', at: 'request', endsPool: true });
  const idle = "await once(net.connect(80, 'n2').resume().on('end', () => log('idle EOF')), 'connect');";
  await nodes.start('n1', idle + CLIENT);
  expect(nodes.output.sort()).toEqual(['EOF', 'idle EOF']);
  expect(steps.heal().evidence.byFault).toMatchObject([{ evidence: { firstHit: { othersEnded: 1 } } }]);
});

it.each([
  ['after a timeout', 'setTimeout(() => socket.destroy(), 100)', 1],
  ['with a FIN after a timeout', 'setTimeout(() => socket.end(), 100)', 1],
  ['at once, as after a logout', 'socket.end()', 0],
])('a fault in the recovery, if the program ends an unanswered connection %s', async (_, ending, count) => {
  const { nodes, steps } = await withServer(SILENT);
  steps.arm({ action: 'hold', nodes: ['n1'], step: '*', at: 'request', phase: 'recovery', times: 2 });
  await nodes.start(
    'n1',
    `const socket = net.connect(80, 'n2', () => (socket.write('x'), ${ending})).resume();
     await once(socket, 'close');
     for (const each of [1, 2]) net.connect(80, 'n2').write('x');`,
  );
  expect(steps.heal().count).toBe(count);
});

it.each(['reset', 'cut'])("a %s at a server's greeting lets the connect succeed", async (action) => {
  const greeting = bytes(TRAFFIC.mysql[0].slice(1));
  const { nodes, steps } = await withServer(SILENT.replace('resume()', () => `write(${greeting})`));
  steps.arm({ action, nodes: ['n1'], step: 'greeting', at: 'reply', ending: 'reset' });
  await nodes.start('n1', "log(await failure(net.connect(80, 'n2', () => log('connected')).resume()));");
  expect(nodes.output).toEqual(['connected', 'ECONNRESET']);
});

it.each([
  ["in a program's write", ({ steps }) => vi.spyOn(steps.watcher, 'onWrite')],
  ['in a timer of a fault', ({ nodes }) => vi.spyOn(nodes.world, 'pause')],
  ['at the arrival of a packet', ({ nodes }) => vi.spyOn(nodes.network.middlebox, 'proxyFor')],
])("an error of faultline %s is no node's exit, even if the program catches it", async (_, spy) => {
  const { nodes, steps } = await withServer();
  steps.arm({ action: 'pause', nodes: ['n1'], step: '*', at: 'reply' });
  spy({ nodes, steps }).mockImplementation(() => {
    throw new TypeError('a defect');
  });
  await expect(
    nodes.start('n1', `process.on('uncaughtException', () => {}); ${CLIENT}`),
  ).rejects.toMatchObject({
    code: 'internal',
    message: expect.stringContaining('a defect; this is a bug in faultline'),
  });
  expect(nodes.world.exits).toEqual([]);
});
