import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, it } from 'vitest';
import { freePorts } from './free-ports.ts';

it('gives a port to one caller only, although nothing listens on it yet', async () => {
  const ports = [...(await freePorts(2, 0)), ...(await freePorts(2, 0))];
  expect(new Set(ports).size).toBe(4);
  expect(Math.max(...ports), 'an ephemeral port').toBeLessThan(32_768);
  const server = createServer().listen(ports[0], '127.0.0.1');
  await once(server, 'listening');
  server.close();
});
