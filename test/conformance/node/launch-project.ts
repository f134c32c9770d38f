/** The project of the launch tests, with a script or a module for each way to start a program. */
import { launched } from './harness.ts';

const SHOW = 'console.log(JSON.stringify([process.env.A, process.env.B, ...process.argv.slice(2)]));';
export const FILES = {
  'show.js': SHOW,
  'json.mjs': "import manifest from './package.json'; console.log(manifest.name);",
  'counted.mjs': "export default ++globalThis.count + import.meta.url.split('/').pop();",
  'awaiting.mjs': "import counted from './counted.mjs'; export default counted + (await ++globalThis.count);",
  'counted.cjs': 'module.exports = ++globalThis.count;',
  'zero.cjs': 'globalThis.count = 0;',
  'query.mjs': `import './zero.cjs'; import first from './counted.mjs?a'; console.log(first);
    for (const name of ['counted.mjs', 'awaiting.mjs', 'counted.cjs'])
      for (const suffix of ['?a', '', '?b=/%20', '#c', '?a', '?'])
        console.log((await import('./' + name + suffix)).default);
    console.log(import.meta.resolve('./counted.mjs?a#b').split('/').pop());
    console.log(await import('./absent.mjs?a').catch((error) => error.code));`,
  'polyfill.mjs': `await new Promise((resolve) => setTimeout(resolve, 1));
    BigInt.prototype.toJSON = function () { return String(this); };
    setTimeout(() => { Error.stackTraceLimit += 1; console.log(JSON.stringify(1n)); });`,
  'debug.js': "console.log(['shop', 'app'].map((each) => require('util').debuglog(each).enabled));",
  'fail.js': 'process.exitCode = 3;',
  'sub/index.js': "console.log(require('path').basename(process.cwd()), process.env.npm_package_name);",
  'one.cjs': "process.env.A = (process.env.A ?? '') + 'one';",
  'two words.cjs': "process.env.A = (process.env.A ?? '') + 'two';",
  'late.mjs': "await 0; process.env.A += 'late';",
  'load.js': `process.loadEnvFile(); ${SHOW}`,
  '.env': '# comment\nA=file\nB="two words"\n',
  'more.env': 'A=more\nNODE_OPTIONS=--require ./one.cjs\n',
  'node_modules/.bin/tool': `#!/usr/bin/env node\n${SHOW}`,
  'node_modules/.bin/with-env': `#!/usr/bin/env node
    const [file, command, ...args] = process.argv.slice(2);
    const env = { ...process.env, ...require('util').parseEnv(require('fs').readFileSync(file, 'utf8')) };
    // Before the child exists, which may send the signal at once.
    process.on('SIGTERM', () => console.log('forwarded', child.kill(), child.killed));
    const child = require('child_process').spawn(command, args, { stdio: 'inherit', env: { ...env, P: process.pid } });
    child.on('exit', (code, signal) => { console.log(code, signal); process.exit(code ?? 9); });`,
  'term.js': 'process.kill(process.env.P); setTimeout(() => {}, 9000);',
  'package.json': JSON.stringify({
    name: 'shop',
    scripts: {
      start: 'node show.js',
      words: `A=$B node show.js 'a  b' "$B" $B \${MISSING:-8080} $MISSING ""`,
      prechain: 'node show.js pre',
      chain: 'npm run -s start -- nested && cd sub && exec node .',
      failing: 'node fail.js && node show.js',
      tool: 'env A=set tool --flag',
      wrapped: 'with-env .env node show.js x && with-env .env npm run -s failing',
      signalled: 'with-env .env node term.js',
      pipe: 'node show.js | cat',
      watch: 'nodemon show.js',
      build: 'tsc && node dist',
      loop: 'npm run loop',
    },
  }),
};

export const simulate = async (commandLine, project, environment = {}, files = {}) =>
  launched(commandLine, { environment, projects: [project], files });
