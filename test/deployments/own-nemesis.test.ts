/** An asynchronous nemesis in the simulator. */
import { describe, expect, it } from 'vitest';
import { nemesisFile, runNemesis } from './own-nemesis.ts';

const SLEEP = 'await new Promise((resolve) => setTimeout(resolve, 200))';
const READ = `await new Promise((done) => cluster.client(999, node).invoke({ f: 'read', key: 'own' }, done))`;

describe('a simulated nemesis', () => {
  it('awaits timers, requests, clients and faults, and its run replays', async () => {
    const { valid, reasons, seen, trace, replay } = await runNemesis(
      nemesisFile(`async (cluster, node) => {
        const { host, ports } = cluster.servers.addressOf(node);
        const [url, startMs] = ['http://' + host + ':' + ports[0] + '/own', Date.now()];
        ${SLEEP};
        const sleptMs = Date.now() - startMs;
        const put = await (await fetch(url, { method: 'PUT', body: '7' })).json();
        const read = ${READ};
        await cluster.faults.process.pause([node]);
        const paused = await fetch(url, { signal: AbortSignal.timeout(50) }).catch(({ name }) => name);
        await cluster.faults.process.resume([node]);
        const { count } = await cluster.faults.deploys.stop([node], {});
        await cluster.faults.process.start([node]);
        return { sleptMs, put, read: read.value, paused, count, draw: Math.random() };
      }`),
    );
    expect(seen).toMatchObject({ sleptMs: 200, put: 7, read: 7, paused: 'TimeoutError', count: 1 });
    expect(reasons).toEqual([]);
    expect(valid).toBe(true);
    expect((await replay()).trace.hash).toBe(trace.hash);
  });

  it('awaits a timer and a client of a program on Env', async () => {
    const nemesis = nemesisFile(`async (cluster, node) => { ${SLEEP}; return ${READ}; }`);
    const { valid, seen, trace, replay } = await runNemesis(nemesis, {
      target: 'raft',
      workload: 'register',
    });
    expect([valid, seen.type]).toEqual([true, expect.stringMatching(/ok|fail/)]);
    expect((await replay()).trace.hash).toBe(trace.hash);
  });

  it.each([
    ['never settles', 'await new Promise(() => {})', /waits for something that the simulator does not run/],
    ['polls forever', `for (;;) ${SLEEP}`, /did not finish within 1 s; if it needs longer/],
    ['throws', `${SLEEP}; null.field`, /threw an error: Cannot read.*nemesis\.mjs:1/],
    ['connects', `new net.Socket().connect(1, '127.0.0.1')`, /a socket is not simulated for a nemesis/],
    ['omits a need', `await cluster.servers.exec(node, ['true'])`, /must list 'node.exec' in its needs/],
  ])('that %s is blamed, and not the node that it has left down', async (_, code, message) => {
    const inject = `async (cluster, node) => { await cluster.faults.process.kill([node]); ${code}; }`;
    const { valid, reasons } = await runNemesis(nemesisFile(inject, { timeoutMs: 1000 }));
    expect(valid).toBe('unknown');
    expect(reasons.find((each) => each.startsWith('the operation "inject" of the nemesis "once"'))).toMatch(
      message,
    );
  });
});
