import { redis } from '../../src/roles/index.ts';
import { testDefiniteFailures } from './definite-failures.ts';

const SET_SERVER = `
const fs = require('node:fs');
require('node:http').createServer(({ method, url }, response) => {
  if (method === 'PUT') fs.appendFileSync('set', url.slice(1) + ' ');
  response.statusCode = method === 'PUT' && url.slice(1) % 7 === 0 ? 503 : 200;
  response.end(method === 'GET' ? fs.readFileSync('set') : '');
}).listen(process.argv[1], '127.0.0.1');`;

testDefiniteFailures({
  name: 'HTTP',
  program: 'node',
  command: (_, port) => ({ run: [process.execPath, '-e', SET_SERVER, String(port)], files: { set: '' } }),
  workload: 'set',
  descriptions: [{ http: { add: ['GET /', 'PUT /{value}', 'POST /flush'], read: 'GET /' } }],
});

testDefiniteFailures({
  name: 'Redis',
  program: 'redis-server',
  command: (node, port) => redis({ port }).command(node),
  workload: 'set',
  descriptions: [
    { redis: { add: 'SADD a {value}', read: 'SMEMBERS a' } },
    { redis: { add: ['WATCH w', 'MULTI', 'SADD b {value}', 'EXEC'], read: 'SMEMBERS b' } },
  ],
});
