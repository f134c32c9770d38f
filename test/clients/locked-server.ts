/** A server that is locked after each start, until it receives the key that its initialization returned. */
import type { InProcessUser } from '../cli/in-process.ts';
import { describedUser } from './described-user.ts';

const SERVER = `
const fs = require('node:fs');
const KEY = 'made-up-key';
let isLocked = true;
require('node:http').createServer(({ method, url }, response) => {
  if (url === '/init') return response.end(JSON.stringify({ key: KEY }));
  if (url.startsWith('/unlock/')) isLocked &&= url !== '/unlock/' + KEY;
  if (isLocked) return response.writeHead(503).end('locked');
  if (url.startsWith('/unlock/')) return response.end();
  fs.appendFileSync('values', method === 'POST' ? url.slice(1) + ' ' : '');
  response.end(fs.readFileSync('values'));
}).listen(Number(process.argv[3]), process.argv[2]);`;

export const KILL = '--schedule kill.yaml';

/** The server only appends, so the target needs `repeats: false` too. */
export function lockedServerUser(afterStart: string, port = 8080): InProcessUser {
  const user = describedUser();
  user.write('locked.cjs', SERVER);
  user.write('kill.yaml', '[{ at: 0.3, fault: kill, on: n1, for: 0.1 }]');
  user.write(
    'locked.yaml',
    `
run: node {dir}/locked.cjs {host} {port}
ports: [${port}]
clients:
  set:
    repeats: false
    http:
      setUp: { request: POST /init, save: { secret: key } }
      afterStart: ${afterStart}
      add: POST /{value}
      read: GET /`,
  );
  return user;
}
