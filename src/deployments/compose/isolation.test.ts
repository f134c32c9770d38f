import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { listIn } from './isolation/sharing.ts';
import { project, READ_ONLY } from './testing/isolated-project.ts';

describe('bind mounts', () => {
  it('that overlap a writable one use one copy, through symbolic links too', () => {
    const { directory, bind, isolated } = project();
    for (const name of ['data/wal', 'conf']) mkdirSync(join(directory, name), { recursive: true });
    symlinkSync('data', join(directory, 'link'));
    const { services, plan, notes } = isolated({
      services: {
        db: { volumes: [bind('data'), bind('conf', READ_ONLY)] },
        backup: { volumes: [bind('link/wal', READ_ONLY), bind('data/new')] },
      },
    });
    expect(plan).toEqual({ sources: [`${directory}/data`], missing: [`${directory}/data/new`], empty: [] });
    expect([...services.db.volumes, ...services.backup.volumes].map(({ source }) => source)).toEqual([
      `/copy${directory}/data`,
      `${directory}/conf`,
      `/copy${directory}/data/wal`,
      `/copy${directory}/data/new`,
    ]);
    expect(notes).toEqual(['private copies replace: ./data']);
  });

  it('that the engine would create or relabel are replaced even if read-only', () => {
    const { directory, bind, isolated } = project();
    writeFileSync(join(directory, 'a$b'), '');
    const volumes = [bind('none', READ_ONLY), bind('a$$b', { ...READ_ONLY, bind: { selinux: 'Z' } })];
    const { plan, services } = isolated({ services: { db: { volumes } } });
    expect(plan.sources).toEqual([`${directory}/none`, `${directory}/a$b`]);
    expect(services.db.volumes[1].source).toBe(`/copy${directory}/a$$b`);
  });

  it('reject a misspelled name to share or to leave empty', () => {
    const { bind, isolated } = project();
    const model = { services: { db: { volumes: [bind('data')] } } };
    expect(() => isolated(model, { share: ['./date'] })).toThrow(/did you mean "\.\/data"/);
    expect(() => isolated(model, { empty: ['./date'] })).toThrow(
      /\.\/date, which is in no writable bind mount/,
    );
  });
});

it.each([
  [{ privileged: true }, 'db.privileged'],
  [{ post_start: [{ command: ['x'], privileged: true }] }, 'db.privileged'],
  [{ cap_add: ['IPC_LOCK', 'SYS_TIME'] }, 'db.cap_add'],
  [{ devices: [{ source: '/dev/sda' }] }, 'db.devices'],
  [{ devices: ['/dev/sda:/dev/sda'] }, 'db.devices'],
  [{ gpus: [{ count: -1 }] }, 'db.gpus'],
  [{ pid: 'container:other' }, 'db.pid'],
  [{ ipc: 'host' }, 'db.ipc'],
  [{ volumes_from: ['container:other'] }, 'db.volumes_from'],
  [{ use_api_socket: true }, 'db.use_api_socket'],
  [{ volumes: [{ type: 'bind', source: '/', read_only: true }] }, '/'],
  [{ volumes: [{ type: 'bind', source: '/sys/fs' }] }, '/sys/fs'],
])('rejects %j unless %s is shared', (db, name) => {
  const { isolated } = project();
  expect(() => isolated({ services: { db } })).toThrow(`--set share=${name} `);
  const { services, notes } = isolated({ services: { db } }, { share: [name] });
  expect(services.db).toMatchObject(db);
  expect(notes).toEqual([`shared with this machine, as requested: ${name}`]);
});

it('removes the ways to the host and to its proxies, but keeps the ports that clients may use', () => {
  const { isolated } = project();
  const ports = [{ target: 80, published: '80' }];
  const db = {
    ports,
    uts: 'host',
    labels: { a: 'b' },
    external_links: ['x'],
    extra_hosts: ['h=host-gateway'],
  };
  expect(isolated({ services: { db } }).services.db).toEqual({ extra_hosts: ['h=127.0.0.254'], volumes: [] });
  expect(isolated({ services: { db } }, { hasClients: true }).services.db.ports).toEqual(ports);
});

it('replaces volumes that have data of their own', () => {
  const volumes = {
    external: { name: 'real', external: true },
    nfs: { driver_opts: { type: 'nfs', device: ':/data' } },
    cloud: { driver: 'ebs' },
    memory: { driver_opts: { type: 'tmpfs', device: 'tmpfs' } },
  };
  const model = {
    services: { db: { volumes: Object.keys(volumes).map((source) => ({ type: 'volume', source })) } },
    volumes,
  };
  const { isolated } = project();
  expect(isolated(model).volumes).toEqual({
    external: { name: 'real' },
    nfs: {},
    cloud: {},
    memory: volumes.memory,
  });
  expect(isolated(model, { share: ['real'] }).volumes.external).toEqual(volumes.external);
});

describe('networks', () => {
  const ipam = { config: [{ subnet: '10.5.0.0/24' }] };
  const fixed = { networks: { n: { ipv4_address: '10.5.0.2' } } };

  it.each([{ external: true }, { driver: 'macvlan', driver_opts: { parent: 'eth0' }, ipam }])(
    'like %j become private bridges',
    (n) => {
      const { isolated } = project();
      const { networks, services } = isolated({ services: { db: fixed }, networks: { n } });
      expect([networks, services.db.networks]).toEqual([{ n: { name: 'n' } }, { n: {} }]);
      const model = { services: { db: fixed, api: { command: ['--db', '10.5.0.2'] } }, networks: { n } };
      expect(() => isolated(model)).toThrow(/the address 10\.5\.0\.2 is on the/);
      expect(isolated(model, { share: ['n'] }).networks).toEqual({ n });
    },
  );

  it('give up a subnet that is in use, unless they need it', () => {
    const { isolated } = project();
    const options = { usedSubnets: [{ network: 'dev_n', subnet: '10.5.0.0/16' }] };
    const model = (db) => ({ services: { db }, networks: { n: { ipam } } });
    expect(isolated(model(fixed)).networks.n.ipam).toEqual(ipam);
    expect(isolated(model({ networks: { n: null } }), options).networks.n).not.toHaveProperty('ipam');
    expect(() => isolated(model(fixed), options)).toThrow('the network "dev_n" occupies 10.5.0.0/16');
  });

  it.each(['10.0.0.0/8', '10.5.0.77/32'])('do not shadow a route to %s, unless that is allowed', (subnet) => {
    const { isolated } = project();
    const options = { usedSubnets: [{ device: 'tun0', subnet }] };
    const model = (db) => ({ services: { db }, networks: { n: { ipam } } });
    expect(isolated(model({ networks: { n: null } }), options).networks.n).not.toHaveProperty('ipam');
    expect(() => isolated(model(fixed), options)).toThrow(/route to 10\S+ on tun0.*--set share=n\.subnet/);
    expect(isolated(model(fixed), { ...options, share: ['n.subnet'] }).networks.n.ipam).toEqual(ipam);
  });
});

describe('images', () => {
  it("are built once, under a tag that is not the user's", () => {
    const { services, builds } = project().isolated({
      services: {
        base: { image: 'shop', build: { context: '/none', tags: ['shop:2'] }, scale: 0 },
        api: { image: 'shop:latest', scale: 3 },
        db: { image: 'db', pull_policy: 'always' },
      },
    });
    const image = expect.stringMatching(/^faultline-compose:base-/);
    expect(builds.services).toEqual({ base: { image, build: { context: '/none' }, depends_on: {} } });
    expect(services.api).toMatchObject({ image, pull_policy: 'never' });
    expect(services.db).not.toHaveProperty('pull_policy');
  });

  it.each(['FROM shop:latest', 'ARG BASE=shop\nFROM $BASE'])('need their own tag for %j', (text) => {
    const { isolated } = project();
    const services = { base: { image: 'shop', build: {} }, api: { build: { dockerfile_inline: text } } };
    expect(() => isolated({ services })).toThrow(/"api" is built from shop.*--set share=base\.image /);
    expect(isolated({ services }, { share: ['base.image'] }).builds.services.base.image).toBe('shop');
  });
});

describe('a field that is not known to be safe', () => {
  const db = (fields) => ({ services: { db: fields } });

  it.each([
    ['db.on_crash', db({ on_crash: [{ privileged: true }] })],
    ['db.post_start.cap_add', db({ post_start: [{ command: ['a'], cap_add: ['ALL'] }] })],
    ['db.build.privileged', db({ build: { privileged: true } })],
    ['db.constructor', db({ constructor: 1 })],
    ['data.host_path', { volumes: { data: { host_path: '/' } } }],
    ['tasks', { tasks: {} }],
  ])('is rejected unless %s is shared', (name, model) => {
    const { isolated } = project();
    expect(() => isolated(model)).toThrow(new RegExp(`not known to stay within the run.*share=${name} `));
    expect(isolated(model, { share: [name] }).notes.join()).toContain(name);
  });

  it("is neither an extension nor a key of the user's", () => {
    const model = db({ 'x-own': { a: 1 }, environment: { a: '1' }, build: { args: { privileged: '1' } } });
    expect(project().isolated({ ...model, 'x-own': 1 }).notes).toEqual([]);
  });
});

it('takes hosts and addresses in share, but not a misspelled field or name', () => {
  const hosts = (share) =>
    project().isolated({ services: { db: {} } }, { share: listIn(share), neighbors: ['mail'] }).sharedHosts;
  expect(hosts('192.0.2.1:[fd00::1]:db.shop.invalid:mail')).toEqual([
    '192.0.2.1',
    'fd00::1',
    'db.shop.invalid',
    'mail',
  ]);
  for (const share of ['db.privilegd', 'mial', '192.0.2.300'])
    expect(() => hosts(share)).toThrow(/unknown resource to share/);
});
