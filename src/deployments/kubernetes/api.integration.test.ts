/** The choice of the context, the permission check, the pod watch and `heal`, against a mock API server. */
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { delimiter, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { scratchDirectory } from '../../../test/setup/scratch.ts';
import { BadInputError } from '../../core/errors.ts';
import { CONTROL_LABEL, labelsOf, RUN_LABEL } from '../docker/labels.ts';
import { asRejection } from './admission.ts';
import { ApiError, KubeApi } from './api.ts';
import { checkPermissions, RUN_PERMISSIONS } from './permissions.ts';
import { PodWatch } from './pod-watch.ts';
import { healContext } from './removal.ts';

let requests = [];
/** The credential plug-in appends one character to this file at each start. */
let startsFile = '';
/** Returns the status, the body and any headers. */
let respond = () => [404, {}];

beforeAll(async () => {
  const server = createServer(async (request, response) => {
    const body = JSON.parse((await text(request)) || 'null');
    const seen = { line: `${request.method} ${request.url}`, token: request.headers.authorization, body };
    requests.push(seen);
    const [status, content, headers] = respond(seen);
    response.writeHead(status, headers).end(typeof content === 'string' ? content : JSON.stringify(content));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const config = (name, token, exec) => ({
    'current-context': name,
    contexts: [{ name, context: { cluster: name, user: name } }],
    users: [{ name, user: { token, exec } }],
    clusters: [
      {
        name,
        cluster: {
          server: `http://127.0.0.1:${server.address().port}/${name}`,
          'insecure-skip-tls-verify': true,
        },
      },
    ],
  });
  const directory = scratchDirectory('faultline-kubeconfig-');
  startsFile = join(directory, 'starts');
  const args = ['-c', `printf x >>"$0"; echo '{"status":{"token":"fresh"}}'`, startsFile];
  const configs = [
    config('production', 'p'),
    config('test', 'first'),
    config('test', 'second'),
    config('plug-in', undefined, { command: 'sh', args }),
  ];
  for (const [i, each] of configs.entries()) writeFileSync(join(directory, `${i}`), JSON.stringify(each));
  vi.stubEnv(
    'KUBECONFIG',
    ['missing', '0', '1', '2', '3'].map((name) => join(directory, name)).join(delimiter),
  );
  return () => {
    vi.unstubAllEnvs();
    server.close();
  };
});

afterEach(() => {
  requests = [];
});

describe('the context', () => {
  it('is the named one, from the first file that defines it, and not the current one', async () => {
    respond = () => [200, {}];
    await (await KubeApi.of('test')).get('/version');
    expect(requests).toMatchObject([{ line: 'GET /test/version', token: 'Bearer first' }]);
  });

  it('must exist', async () => {
    await expect(KubeApi.of('tset')).rejects.toThrow(/unknown context.*"test"/);
    expect(requests).toEqual([]);
  });
});

it('starts the credential plug-in once for concurrent requests', async () => {
  respond = () => [200, {}];
  const api = await KubeApi.of('plug-in');
  await Promise.all([api.get('/a'), api.get('/b'), api.create('/c', {})]);
  expect(requests.map(({ token }) => token)).toEqual(Array(3).fill('Bearer fresh'));
  expect(readFileSync(startsFile, 'utf8')).toBe('x');
});

it.each([
  [{ 'Retry-After': '0' }, 'created'],
  [{ 'Retry-After': '3600' }, 'refused'],
  [{}, 'refused'],
])('a POST that gets 429 with the headers %j is %s', async (headers, outcome) => {
  respond = () =>
    requests.length === 1 ? [429, { message: 'refused' }, headers] : [201, { message: 'created' }];
  const result = await (await KubeApi.of('test')).create('/pods', {}).catch((error) => error);
  expect(result.message).toBe(outcome);
});

describe('the permission check', () => {
  const check = async (needed) => checkPermissions(await KubeApi.of('test'), 'faultline-0123abcd', needed);

  it('lists all that is missing in one error', async () => {
    respond = ({ body }) => {
      const { verb, subresource } = body.spec.resourceAttributes;
      return [201, { status: { allowed: verb !== 'delete' && subresource !== 'exec' } }];
    };
    await expect(check(RUN_PERMISSIONS)).rejects.toThrow(
      'needs: namespaces (delete), pods/exec (get, create);',
    );
  });

  it('reports expired credentials as bad input', async () => {
    respond = () => [401, { message: 'Unauthorized' }];
    const error = await check(RUN_PERMISSIONS.slice(0, 1)).catch((thrown) => thrown);
    expect(error).toBeInstanceOf(BadInputError);
    expect(error.message).toContain('has rejected its user: Unauthorized');
  });
});

it('leaves a failure of the API server as it is, and makes a rejection bad input', () => {
  const failure = new ApiError(500, 'etcd is down');
  expect(asRejection(failure, 'the Pod "n1"')).toBe(failure);
  expect(asRejection(new ApiError(403, 'exceeded quota'), 'the Pod "n1"')).toBeInstanceOf(BadInputError);
});

it('lists the pods again after a watch has expired, and reports what it has missed', async () => {
  const pod = (uid, resourceVersion) => ({ metadata: { name: 'db-0', uid, resourceVersion } });
  const lists = [[pod('old', '1')], [pod('new', '5')]];
  const changes = [{ type: 'MODIFIED', object: pod('old', '2') }, { type: 'ERROR' }];
  respond = ({ line }) =>
    line.includes('watch=true')
      ? [
          200,
          changes
            .splice(0)
            .map((each) => `${JSON.stringify(each)}\n`)
            .join(''),
        ]
      : [200, { metadata: { resourceVersion: '1' }, items: lists.length > 1 ? lists.shift() : lists[0] }];
  const stop = new AbortController();
  const watch = new PodWatch(await KubeApi.of('test'), 'ns', { signal: stop.signal, onFailure: expect.fail });
  const seen = [];
  const replaced = new Promise((resolve) => {
    watch.onChange(({ metadata }, isDeleted) => {
      seen.push(`${metadata.uid} ${isDeleted ? 'deleted' : metadata.resourceVersion}`);
      if (metadata.uid === 'new') resolve();
    });
  });
  await watch.start();
  await replaced;
  stop.abort();
  expect(seen).toEqual(['old 1', 'old 2', 'old deleted', 'new 5']);
});

it('heals only the namespaces of runs whose control process is dead or has long been silent', async () => {
  const alive = labelsOf('', '')[CONTROL_LABEL];
  const dead = alive.replace(/ \d+ \d+ /, ` ${process.pid} 1 `);
  const [now, longAgo] = [0, 3_600_000].map((ageMs) => new Date(Date.now() - ageMs).toISOString());
  const namespace = (name, run, control, renewTime) => ({
    metadata: {
      ...{ name, uid: `uid-${name}`, creationTimestamp: longAgo },
      labels: { [RUN_LABEL]: run },
      annotations: { [CONTROL_LABEL]: control },
    },
    spec: { renewTime },
  });
  const items = [
    namespace('faultline-0000000a', '0000000a', alive, now),
    namespace('faultline-0000000b', '0000000b', dead, now),
    namespace('faultline-0000000c', '0000000c', 'another-machine', now),
    namespace('faultline-0000000d', '0000000d', 'another-machine', longAgo),
    namespace('production', '0000000e', dead, longAgo),
  ];
  respond = ({ line }) => [
    200,
    items.find(({ metadata }) => line.includes(`/${metadata.name}`)) ?? { items },
  ];
  const done = await healContext('test');
  expect(
    requests.filter(({ line }) => !line.startsWith('GET')).map(({ line, body }) => [line, body]),
  ).toEqual(
    ['faultline-0000000b', 'faultline-0000000d'].map((name) => [
      `DELETE /test/api/v1/namespaces/${name}`,
      { preconditions: { uid: `uid-${name}` } },
    ]),
  );
  expect(done.filter((line) => line.endsWith('left alone'))).toHaveLength(2);
});
