import { describe, expect, it } from 'vitest';
import { ignoredFields, rejectedFields } from './fields.ts';
import { mountsOf, ownersOf } from './mounts.ts';
import { planOf } from './service-plan.ts';
import { accountOf } from './users.ts';

const CONFIG = { Entrypoint: ['entry'], Cmd: ['serve'] };

function plan(service, config = {}) {
  return planOf('app', service, { config: { ...CONFIG, ...config } });
}

describe('a service and its image', () => {
  it.each([
    [{}, ['entry', 'serve']],
    [{ command: ['a$$b'], entrypoint: null }, ['entry', 'a$b']],
    [{ entrypoint: ['own'], command: null }, ['own']],
    [{ entrypoint: [] }, ['serve']],
    [{ entrypoint: [], command: ['x'] }, ['x']],
  ])('%j runs %j', (service, argv) => {
    expect(plan(service).argv).toEqual(argv);
  });

  it('merge their variables and health checks', () => {
    const service = { environment: { A: 'own', B: null }, healthcheck: { interval: '1m30s' } };
    const Healthcheck = { Test: ['CMD-SHELL', 'ping'], Timeout: 2e9 };
    const { environment, health } = plan(service, { Env: ['A=1', 'B=2', 'C=x=y'], Healthcheck });
    expect(environment).toEqual({ PATH: expect.stringContaining('/bin'), A: 'own', B: undefined, C: 'x=y' });
    expect(health).toEqual({ argv: ['/bin/sh', '-c', 'ping'], timeoutMs: 2000, intervalMs: 90_000 });
    expect(plan({ healthcheck: { disable: true } }, { Healthcheck }).health).toBeUndefined();
  });

  it.each([
    [{}, ['no', Infinity]],
    [{ restart: 'unless-stopped' }, ['always', Infinity]],
    [{ restart: 'on-failure:3' }, ['on-failure', 3]],
    [{ restart: 'always', deploy: { restart_policy: { condition: 'none' } } }, ['no', Infinity]],
  ])('%j has the restart policy %j', (service, expected) => {
    const { restart, restartsMax } = plan(service);
    expect([restart, restartsMax]).toEqual(expected);
  });

  it.each(['SIGQUIT', 'quit', '3'])('stop with the signal %s', (StopSignal) => {
    expect(plan({}, { StopSignal }).stop.signal).toBe('SIGQUIT');
  });
});

describe('a user', () => {
  const files = { passwd: 'root:x:0:0::/root:\napp:x:70:71::/app:\n', group: 'app:x:71:\nssl:x:9:web,app\n' };

  it.each([
    ['', { uid: 0, gid: 0, groups: [0], home: '/root' }],
    ['app', { uid: 70, gid: 71, groups: [71, 9], home: '/app' }],
    ['70:5', { uid: 70, gid: 5, groups: [5], home: '/app' }],
    ['1234', { uid: 1234, gid: 0, groups: [0], home: '/' }],
    ['app:none', 'the group "none", which its /etc/group lacks'],
  ])('%j is %j', (user, account) => {
    expect(accountOf(user, [], files)).toEqual(account);
  });
});

describe('mounts', () => {
  const mounts = (id, volumes, empty = []) =>
    mountsOf({ id }, plan({ volumes }, { Volumes: { '/data/': {} } }), { stack: {}, empty });

  it('put a volume on a disk only if one node has it', () => {
    const shared = { type: 'volume', source: 'shared', target: '/shared' };
    const nodes = new Map(['a', 'b'].map((id) => [id, mounts(id, [shared])]));
    expect([...ownersOf(nodes)]).toEqual([
      ['a:/data', 'a'],
      ['b:/data', 'b'],
    ]);
  });

  it.each(['uid=app', 'gid=', 'mode=0799'])('reject a tmpfs with %s', (option) => {
    expect(() => mountsOf({ id: 'a' }, plan({ tmpfs: [`/run:${option}`] }), {})).toThrow('has an invalid');
  });

  it('hide the parts of a bind mount that are listed under empty', () => {
    const bind = { type: 'bind', source: '/no/project', target: '/data' };
    expect(mounts('a', [bind], ['/no/project/db'])).toMatchObject([
      bind,
      { type: 'volume', target: '/data/db', copiesImage: false },
    ]);
    expect(mounts('a', [bind], ['/no'])).toMatchObject([{ type: 'volume', target: '/data' }]);
  });
});

describe('fields', () => {
  it.each([
    [{ network_mode: 'service:db' }, 'has "network_mode: service:db"'],
    [{ volumes_from: ['db'] }, 'has "volumes_from"'],
    [{ a_future_field: 1 }, 'has "a_future_field"'],
    [{ volumes: [{ type: 'bind', source: '/no/docker.sock' }] }, 'mounts /no/docker.sock, which is a socket'],
    [
      { networks: { a: { ipv4_address: '10.5.0.2' } }, environment: { URL: 'http://10.5.0.2:80' } },
      'has the "ipv4_address" 10.5.0.2, which the file mentions elsewhere',
    ],
  ])('%j is rejected by name', (app, reason) => {
    expect(rejectedFields({ model: { services: { app } } })).toEqual([`service "app" ${reason}`]);
  });

  it('that tune a machine are listed as ignored, and a service without replicas does not count', () => {
    const app = { mem_limit: 1, labels: {}, deploy: { resources: { limits: {} } }, 'x-own': 1 };
    const model = { services: { app, off: { scale: 0, privileged: true } } };
    expect(rejectedFields({ model })).toEqual([]);
    expect(ignoredFields(model)).toEqual(['app.mem_limit', 'app.deploy.resources']);
  });
});
