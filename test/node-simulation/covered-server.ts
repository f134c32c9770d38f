/** A Node server in three module formats, with code that always, sometimes and never runs. */
import { mkdirSync } from 'node:fs';
import path from 'node:path';
import { InProcessUser } from '../cli/in-process.ts';

/** Only a restart finds the directory in place. Nothing calls `compact`, and `JSON.stringify` cannot fail. */
const BODY = `
function compact() {
  return 'unreachable';
}

function lock() {
  try {
    fs.mkdirSync('lock');
  } catch { // after a fault
    console.log('recovering');
  }
}

lock();
http.createServer((request, response) => {
  try {
    response.end(JSON.stringify(crypto.randomUUID()));
  }
  catch (error) { // never
    response.destroy(error);
  }
}).listen(8080);
`;
const IMPORTS = "import fs from 'node:fs';\nimport http from 'node:http';\nimport 'library/index.js';\n";
export const SERVERS = {
  'server.cjs': `#!/usr/bin/env node
const fs = require('node:fs'), http = require('node:http');\nrequire('library/index.js');${BODY}`,
  'server.mjs': `${IMPORTS}\n\n// A comment.\nawait null;\nexport const version = 1;${BODY}`,
  'server.ts': `${IMPORTS}interface Unused {\n  a: string;\n}\nexport const version: number = 1;${BODY}`,
};

const targetOf = (server) => `import { invoke } from './client.mjs';
export default {
  name: 'ids',
  nodeCount: 1,
  ports: [8080],
  command: () => ({ run: ['node', import.meta.dirname + '/${server}'] }),
  clients: { 'unique-ids': ({ host }) => ({ invoke: () => invoke(host) }) },
  errors: { ECONNREFUSED: 'connection-refused' },
};`;

const CLIENT = `export function unusedByClients() {}
export const invoke = async (host) => ({ type: 'ok', value: await (await fetch('http://' + host + ':8080')).json() });`;

export function userOf(server, text = SERVERS[server]) {
  const user = new InProcessUser({
    [server]: text,
    'ids.ts': targetOf(server),
    'client.mjs': CLIENT,
    'notes.txt': 'mine',
  });
  mkdirSync(path.join(user.dir, 'node_modules/library'), { recursive: true });
  user.write('node_modules/library/index.js', 'exports.unusedInPackage = () => {};');
  return user;
}

export const SOAK =
  'soak ./ids.ts --on sim -t 2 --rate 10 --recovery 1 --first-seed 1 --nemesis-interval 0.5';
