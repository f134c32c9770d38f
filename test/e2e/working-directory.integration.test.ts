/** Where the commands of a target run: in the check's cluster, and with `workingDirectory`. */
import { readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import netns from '../../src/deployments/netns.ts';
import { tracerObstacle } from '../../src/runtimes/native/tracer/addon.ts';
import { freePorts } from '../../tools/bench/shared/free-ports.ts';
import { InProcessUser } from '../cli/in-process.ts';

const [PORT] = await freePorts(1);
const noNetns = (await netns.available()).reason;
const SERVER = `
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
console.log('settings:', readFileSync('settings.txt', 'utf8'));
const values = new Set();
createServer(({ method, url }, response) => {
  if (method === 'PUT') values.add(url.slice(1));
  response.writeHead(url.startsWith('/notes') ? 404 : 200).end([...values].join(' '));
}).listen(${PORT}, process.argv[2]);`;
const CLIENTS = { set: { check: false, http: { add: 'PUT /{value}', read: 'GET /' } } };
const RESOURCES = 'resources: { /notes: { title: a } }';
const OPTIONS = '-t 0.3 --rate 50 --seed 1 --no-report';

function project(lines: string[], others = {}, client = `clients: ${JSON.stringify(CLIENTS)}`) {
  const files = { 'app/server.mjs': SERVER, 'app/settings.txt': 'of the app\n', ...others };
  return new InProcessUser({ 'target.yaml': [...lines, client].join('\n'), ...files });
}

async function logOf(user: InProcessUser, on: string, node = 'n1', target = 'target.yaml'): Promise<string> {
  const { stdout, stderr } = await user.run(`test ${target} --on ${on} ${OPTIONS}`);
  expect(stdout + stderr).toMatch(/operations +ok [1-9]/);
  return user.read(`runs/latest/logs/${node}.log`);
}

describe('workingDirectory', () => {
  const node = ["workingDirectory: '{dir}/app'", `ports: [${PORT}]`];

  it.for(['local', 'netns', 'sim'])('is where run and prepare start on %s', async (on, { skip }) => {
    skip(on === 'netns' && noNetns !== undefined, `NOT TESTED, ${noNetns}`);
    const user = project([...node, 'run: npm start -- {host}', 'prepare: [node check.mjs]'], {
      'app/package.json': '{ "scripts": { "start": "node server.mjs" } }',
      'app/check.mjs': "import fs from 'node:fs'; console.log('prepared in', fs.readdirSync('.').sort()[0]);",
    });
    expect(await logOf(user, on)).toMatch(/prepared in check\.mjs.*settings: of the app/s);
  });

  it('applies to native programs in the simulator', async ({ skip }) => {
    skip(tracerObstacle() !== undefined, `NOT TESTED, ${tracerObstacle()?.reason}`);
    const user = project([...node, 'run: node server.mjs {host}', 'prepare: [cat settings.txt]']);
    expect(await logOf(user, 'sim')).toMatch(/of the app.*settings: of the app/s);
  });

  it.each(['local', 'sim'])('is inherited by roles, and created inside {data}, on %s', async (on) => {
    const user = project(
      [
        "workingDirectory: '{dir}/app'",
        'clientRole: a',
        'roles:',
        `  a: { run: 'node server.mjs {host}', ports: [${PORT}] }`,
        "  b: { run: 'node {dir}/app/server.mjs {host}', prepare: ['node {dir}/write.mjs'],",
        "    workingDirectory: '{data}/x/y' }",
      ],
      { 'write.mjs': "import fs from 'node:fs'; fs.writeFileSync('settings.txt', process.cwd());" },
    );
    expect(await logOf(user, on, 'b-1')).toMatch(/settings: \/.*b-1\/x\/y/);
  });

  it('is a field of the command of a module', async () => {
    const module = `export default {
      name: 'm', summary: '', nodeCount: 1, ports: [${PORT}], install: { from: 'app' },
      command: (node) => ({ run: ['node', 'server.mjs', node.host], workingDirectory: node.installFolder }),
      clients: ${JSON.stringify(CLIENTS)},
    };`;
    expect(await logOf(project([], { 'm.mjs': module }), 'sim', 'n1', './m.mjs')).toContain('of the app');
  });

  it.each([
    ['app', 'sim', /workingDirectory must start with \{dir\}.*'\{dir\}\/app'/],
    ["'{dir}/none'", 'sim', /workingDirectory \S*none is not a directory/],
    ["'{dir}/none'", 'local', /workingDirectory \S*none is not a directory/],
  ])('%s is rejected on %s', async (directory, on, message) => {
    const user = project([`workingDirectory: ${directory}`, 'run: node server.mjs', `ports: [${PORT}]`]);
    const { stdout, stderr } = await user.run(`test target.yaml --on ${on} ${OPTIONS}`);
    expect(stdout + stderr).toMatch(message);
  });
});

describe.each([`test target.yaml --on local ${OPTIONS}`, 'init target.yaml --check --on local'])(
  "the check's own cluster in %s",
  (command) => {
    it('is as deep inside the project as a run, and has its error printed', async () => {
      const script = `import fs from 'node:fs';
        if (!fs.existsSync('../../history.jsonl')) {
          const where = fs.existsSync('../../../../target.yaml') ? 'inside' : 'outside';
          console.log('task aborted!\\nNo task ' + where + "\\n/lib/errors.rb:1:in 'handle'".repeat(100));
          process.exitCode = 1;
        }`;
      const node = [
        'run: node {dir}/app/server.mjs {host}',
        `ports: [${PORT}]`,
        'files: { settings.txt: a }',
      ];
      const user = project([...node, "prepare: ['node {dir}/p.mjs']"], { 'p.mjs': script }, RESOURCES);
      const { stdout, stderr } = await user.run(command);
      expect(stdout + stderr).toContain('task aborted! | No task inside');
      expect(readdirSync(user.dir, { recursive: true }).join()).not.toContain('unstored');
    });
  },
);
