/** What a run reports about the restarts of servers: those that are slow, and those that it holds. */
import { expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';

const KILL_API = { at: 2, fault: 'kill', on: 'api', for: 1 };

/** The service needs `bootMs` for each restart, and then exits if it cannot reach its database. */
function runWith(bootMs, schedule, options = '') {
  const user = new InProcessUser({
    'faults.yaml': JSON.stringify(schedule),
    'db.cjs': "require('net').createServer((socket) => socket.on('error', () => {})).listen(5000);",
    'api.cjs': `const fs = require('fs');
      const respond = ({ url }, reply) => {
        const [, key, value] = url.split('/');
        fs.appendFileSync(key, value ? ',' + value : '');
        reply.end('[' + [...new Set(fs.readFileSync(key, 'utf8').split(',').slice(1))] + ']');
      };
      const serve = () => require('http').createServer(respond).listen(8000);
      const delayMs = fs.existsSync('booted') ? ${bootMs} : 0;
      fs.writeFileSync('booted', '');
      setTimeout(() => require('net').connect(5000, process.argv[2], serve), delayMs);`,
    'target.yaml': JSON.stringify({
      roles: {
        db: { run: 'node {dir}/db.cjs', ports: [5000] },
        api: { run: 'node {dir}/api.cjs {db.host}', ports: [8000], after: ['db'] },
      },
      clientRole: 'api',
      clients: { set: { http: { add: 'POST /{key}/{value}', read: 'GET /{key}' } } },
    }),
  });
  return user.run(
    `test target.yaml --on sim --schedule faults.yaml -t 9 --rate 10 -s 1 --no-report ${options}`.trim(),
  );
}

it('counts a slow restart as recovery time, and not as time under faults', async () => {
  const bounded = await runWith(20_000, [KILL_API], '--recover-within 5');
  expect(bounded.stdout, bounded.stderr).toMatch(
    /no successful response for 2\d[.\d]* s after nodes began to restart/,
  );
  expect(bounded.exitCode).toBe(1);
  const { stdout } = await runWith(20_000, [KILL_API]);
  expect(stdout).toMatch(/slowest recovery that did not count as a failure took 2\d/);
  expect(stdout).toMatch(/first response .* which had waited 20/);
  expect(stdout).not.toMatch(/2\d\.\d s under faults/);
});

it('says that it held a restart, and does not count that time', async () => {
  const killDb = { at: 2.5, fault: 'kill', on: 'db', for: 6 };
  const { stdout, exitCode } = await runWith(0, [KILL_API, killDb], '--recover-within 2');
  expect(stdout).toMatch(/kept api-1 down for longer than planned.*waited for db-1/);
  expect(exitCode).toBe(0);
});
