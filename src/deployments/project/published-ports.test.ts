import { expect, it } from 'vitest';
import { PublishedPorts } from './published-ports.ts';

/** Probes once for each observation: `closed`, `silent`, or an HTTP status. */
async function probed(port, observations) {
  const left = [...observations];
  let requests = 0;
  const ports = new PublishedPorts([port], async ([{ isHttp }]) => {
    const next = left.shift();
    const isListening = next !== 'closed';
    requests += Number(isHttp && isListening);
    return [{ isListening, status: isHttp && typeof next === 'number' ? next : null }];
  });
  let problem: string | undefined;
  for (const _ of observations) problem = await ports.probe();
  return { problem, requests, haveListened: ports.haveListened, mayBeStarting: ports.mayBeStarting };
}

it.each([
  [['closed', 'closed'], undefined],
  [[500, 500], undefined],
  [[200, 'closed', 503, 404], undefined],
  [['closed', 'silent', 'closed'], 'no longer listens on port 80'],
  [[503, 404, 500], 'responds to GET / on port 80 with status 500, although it responded with 404 earlier'],
  [[200, 'silent'], 'does not respond to GET / on port 80, although it responded with 200 earlier'],
  [[200, ...Array(5).fill('silent'), 200], undefined],
])('a port must do only what it did before: %j', async (observations, problem) => {
  expect((await probed({ target: 80 }, observations)).problem).toBe(problem);
});

it.each([
  [{ target: 5432 }, 0],
  [{ target: 80, app_protocol: 'redis' }, 0],
  [{ target: 9200, app_protocol: 'http' }, 3],
])('the silent port %j gets %i requests', async (port, requests) => {
  expect(await probed(port, Array(5).fill('silent'))).toMatchObject({
    problem: undefined,
    requests,
    haveListened: true,
  });
});

it('waits for a TCP port that is closed or fails, and ignores a UDP port', async () => {
  expect(await probed({ target: 80 }, ['closed'])).toMatchObject({
    haveListened: false,
    mayBeStarting: true,
  });
  expect((await probed({ target: 80 }, [503])).mayBeStarting).toBe(true);
  expect((await probed({ target: 80 }, [503, 200])).mayBeStarting).toBe(false);
  const udp = await probed({ target: 53, protocol: 'udp' }, ['silent', 'closed']);
  expect(udp).toMatchObject({ problem: undefined, haveListened: false, mayBeStarting: false });
});

it('lists the open ports that get only a TCP probe', async () => {
  const published = [
    { target: 80 },
    { target: 4000 },
    { target: 4001, app_protocol: 'http' },
    { target: 9229 },
  ];
  const ports = new PublishedPorts(published, async (queries) =>
    queries.map(({ port, isHttp }) => ({ isListening: port !== 9229, status: isHttp ? 200 : null })),
  );
  await ports.probe();
  expect(ports.tcpOnly).toEqual([4000]);
});

it('names a port as long as it is open only on loopback', async () => {
  let isLoopbackOnly = true;
  const observe = async () => [{ isListening: !isLoopbackOnly, isLoopbackOnly, status: null }];
  const ports = new PublishedPorts([{ target: 4000 }], observe);
  expect([await ports.probe(), ports.loopbackOnly]).toEqual([undefined, [4000]]);
  isLoopbackOnly = false;
  expect([await ports.probe(), ports.loopbackOnly]).toEqual([undefined, []]);
});
