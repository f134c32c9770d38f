/** What the official client puts on the wire, as seen by a stub API server that echoes each write. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { KubeConfig } from '@kubernetes/client-node';
import { expect, it, onTestFinished } from 'vitest';
import type { ApiResponse } from '../api/requests.ts';
import { GROUP, KIND } from '../databases.ts';
import { KubernetesApi } from './api.ts';

const TIMESTAMP = '2026-01-02T03:04:05Z';
const USER_STRINGS = { buildTime: '2026-01-01', releaseTimestamp: 'soon', time: '5' };
const metadata = {
  name: 'db',
  namespace: 'default',
  creationTimestamp: TIMESTAMP,
  labels: USER_STRINGS,
  annotations: USER_STRINGS,
};

it.each([
  { apiVersion: GROUP, kind: KIND.cluster, metadata, spec: { size: 1 } },
  { apiVersion: 'v1', kind: KIND.secret, metadata, data: USER_STRINGS },
  {
    apiVersion: 'coordination.k8s.io/v1',
    kind: KIND.lease,
    metadata,
    spec: { renewTime: '2026-01-02T03:04:05.678000Z' },
  },
])('an update of a $kind sends every string unchanged', async (object) => {
  const bodies: unknown[] = [];
  const server = createServer(async (request, response) => {
    const body = await text(request);
    if (body !== '') bodies.push(JSON.parse(body));
    const resources = [{ name: 'objects', kind: object.kind, namespaced: true }];
    response.writeHead(200, { 'content-type': 'application/json', connection: 'close' });
    response.end(body || JSON.stringify({ resources }));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const config = new KubeConfig();
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  config.loadFromClusterAndUser({ name: 'stub', server: url, skipTLSVerify: true }, { name: 'user' });

  const api = new KubernetesApi(config, (fn) => fn());
  const response = await new Promise<ApiResponse>((done) =>
    api.change({ kind: 'replace', part: 'spec', object }, done),
  );
  expect(response.kind).toBe('object');
  expect(bodies).toEqual([object]);
});
