/** Which variables of the user's shell reach the programs of a server. */
import { expect, it, onTestFinished, vi } from 'vitest';
import netns from '../../src/deployments/netns.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { scaled } from '../tiers.ts';

const noRoot = (await netns.available()).reason;
const SHELL = { DATA_DIR: '/real/data', JAVA_HOME: '/jdk', LC_TIME: 'C', WANTED: 'yes' };
/** The server prints what `prepare` saw and what it sees itself. Its exit then ends the run at once. */
const PROGRAM = `const fs = require('node:fs');
const seen = ['DATA_DIR', 'JAVA_HOME', 'LC_TIME', 'PASSED'].filter((name) => name in process.env);
const text = seen.map((name) => name + '=' + process.env[name]).join();
if (process.argv[2] === 'prepare') fs.writeFileSync('prepared', text);
else console.log('prepare <' + fs.readFileSync('prepared') + '> run <' + text + '>');`;
const FILES = {
  'program.cjs': PROGRAM,
  'target.yaml': `
run: node {dir}/program.cjs
prepare: ['node {dir}/program.cjs prepare']
environment: { PASSED: '{env.WANTED}' }
ports: [18471]
clients: { counter: { check: false, http: { add: 'POST /{value}', read: GET / } } }`,
  'target.mjs': `export default {
    name: 'mine', summary: 'mine', nodeCount: 1, ports: [18471],
    command: () => ({
      run: ['node', import.meta.dirname + '/program.cjs'],
      prepare: [['node', import.meta.dirname + '/program.cjs', 'prepare']],
    }),
    clients: { counter: { check: false, http: { add: 'POST /{value}', read: 'GET /' } } },
  };`,
};

it.for([
  ['target.yaml', 'local', 'JAVA_HOME=/jdk,LC_TIME=C,PASSED=yes'],
  ['target.yaml', 'netns', 'JAVA_HOME=/jdk,LC_TIME=C,PASSED=yes'],
  ...scaled([], [['target.yaml', 'sim', 'PASSED=yes']]),
  ['target.mjs', 'local', 'DATA_DIR=/real/data,JAVA_HOME=/jdk,LC_TIME=C'],
])('the programs of %s on %s get %s', async ([target, on, variables], { skip }) => {
  skip(on === 'netns' && noRoot !== undefined, `NOT TESTED, ${noRoot}`);
  for (const [name, value] of Object.entries(SHELL)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
  const { stdout, stderr } = await new InProcessUser(FILES).run(
    `test ./${target} --on ${on} -t 1 --no-report`,
  );
  expect(stdout + stderr).toContain(`prepare <${variables}> run <${variables}>`);
});
