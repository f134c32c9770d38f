/** Current releases of PostgreSQL and Node run in the simulator, and faultline runs on that Node. */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { privateDirectory } from '../../.ci/packages.mjs';
import { InProcessUser } from '../cli/in-process.ts';
import { COMMAND } from '../cli/user.ts';
import { CAN_SIMULATE, project, SHORT, useTinyImages, withCompose } from '../compose/simulated-project.ts';
import { CURRENT } from '../programs.mjs';

const POSTGRES = privateDirectory(CURRENT.postgres);
const NODE = `${privateDirectory(CURRENT.node)}/node`;
const IS_INSTALLED = existsSync(POSTGRES) && existsSync(NODE);
const TITLE = withCompose(`current releases${IS_INSTALLED ? '' : ': NOT TESTED, they are not installed'}`);
const FAULTS = '--on sim --nemesis kill,power --nemesis-interval 1 -t 8 -r 20 --recovery 5 -s 1 --no-report';

/** Node 20 cannot run this file, because it has types. */
const SERVER = `
import fs from 'node:fs';
import http from 'node:http';
const log: number = fs.openSync('log', 'a');
fs.fsyncSync(fs.openSync('.', 'r'));
http.createServer(({ method, url }, response) => {
  if (method === 'PUT') fs.writeSync(log, '<' + url.slice(1) + '>');
  if (process.argv[2] === 'on') fs.fsyncSync(log);
  const values = fs.readFileSync('log', 'latin1').match(/(?<=<)\\d+(?=>)/g) ?? [];
  response.end(JSON.stringify([...new Set(values.map(Number))]));
}).listen(8080);`;
const START_POSTGRES = `rm -f pg/postmaster.pid
echo 'host all all all trust' >hba.conf
exec "${POSTGRES}/postgres" -D pg -h 0.0.0.0 -k '' -c hba_file=hba.conf -c "synchronous_commit=$0"`;

const TARGETS = {
  PostgreSQL: (sync) => ({
    prepare: [[`${POSTGRES}/initdb`, '-D', 'pg', '-U', 'postgres', '--no-locale']],
    run: ['sh', '-c', START_POSTGRES, sync],
    // The simulator hides a checkout under /tmp, unless it is on the node's PATH.
    environment: { PATH: `${POSTGRES}:/usr/bin:/bin` },
    refusesRoot: true,
    ports: [5432],
    clients: {
      set: {
        check: false,
        postgres: {
          setUp: 'CREATE TABLE s (n int)',
          add: 'INSERT INTO s VALUES ({value})',
          read: 'SELECT DISTINCT n FROM s',
        },
      },
    },
  }),
  Node: (sync) => ({
    run: [NODE, '{dir}/server.mts', sync],
    ports: [8080],
    clients: { set: { check: false, http: { add: 'PUT /{value}', read: 'GET /' } } },
  }),
};

describe.runIf(CAN_SIMULATE && IS_INSTALLED)(TITLE, { timeout: 600_000 }, () => {
  it.each(Object.keys(TARGETS))('%s replays, and loses writes only if it does not sync', async (name) => {
    const user = new InProcessUser({ 'server.mts': SERVER });
    const run = (sync) => {
      user.write('target.yaml', JSON.stringify({ ...TARGETS[name](sync), runtime: 'native' }));
      return user.runJson(`test target.yaml ${FAULTS}`);
    };
    const durable = await run('on');
    expect(durable.valid, JSON.stringify(durable)).toBe(true);
    expect((await run('on')).traceHash).toBe(durable.traceHash);
    expect((await run('off')).reasons).toContainEqual(expect.stringMatching(/lacks element/));
  });

  it('faultline on that Node simulates a project from a zstd archive of several frames', async () => {
    const tar = readFileSync(await useTinyImages());
    const compress = 'process.stdout.write(zlib.zstdCompressSync(fs.readFileSync(0)))';
    const frames = [tar.subarray(0, 5000), tar.subarray(5000)].map((input) =>
      execFileSync(NODE, ['-e', compress], { input, maxBuffer: tar.length }),
    );
    const skippable = Buffer.from('502a4d180400000000000000', 'hex');
    const user = project({
      services: {},
      commands: { 'parallel_driver_idle.sh': 'sleep 0.1' },
      files: { 'images.tar.zst': Buffer.concat(frames.flatMap((frame) => [skippable, frame])) },
      options: { images: ['images.tar.zst'] },
    });
    const { stdout } = await execa(NODE, [COMMAND, 'test', 'compose.yaml', ...SHORT.split(' ')], {
      cwd: user.dir,
    });
    expect(stdout).toMatch(/^VALID/m);
  });
});
