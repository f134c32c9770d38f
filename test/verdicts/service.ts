/** A user's project: a one-node HTTP register with switchable defects, and its target. */
import { InProcessUser } from '../cli/in-process.ts';

const SERVER = `
import { appendFileSync, fsyncSync, openSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';

const [host, defect] = process.argv.slice(2);
openSync('journal', 'a');
fsyncSync(openSync('.', 'r'));
const entries = [...readFileSync('journal', 'utf8').matchAll(/^(\\d+)=(\\d+);$/gm)];
const registers = new Map(defect === 'forgets' ? [] : entries.map(([, key, value]) => [key, value]));
let requests = 0;

createServer((request, response) => {
  const [, key, next, expected] = request.url.split('/');
  requests++;
  if (defect === 'throws' && requests === 12) throw new TypeError('the index is corrupt');
  if (defect === 'exits' && requests === 1) process.exit(3);
  if (defect === 'hoards-objects' && requests === 12) for (let list; ; ) list = { list, requests };
  if (defect === 'hoards-text' && requests === 12)
    for (const rows = []; ; ) rows.push(JSON.stringify({ row: rows.length, text: 'x'.repeat(200) }));
  if (defect === 'churns' && requests === 12)
    for (let i = 0; i < 12; i++) globalThis.page = new Array(1e7).fill(i);
  if (defect === 'mute' && requests > 5) return;
  if (defect === 'half-500' && requests % 2 === 0) return response.writeHead(500).end('no row ' + requests);
  if (defect === 'writes-die' && entries.length > 0 && requests > 20 && next)
    return response.writeHead(500).end('pool exhausted');
  if (defect === 'bad-key' && entries.length > 0 && key === '0') return response.writeHead(500).end('bad file');
  if (defect === 'one-500' && requests === 9) return response.writeHead(500).end('disk hiccup');
  if (defect === 'asserts' && requests === 12)
    console.log(JSON.stringify({ antithesis_assert: { hit: true, must_hit: true, assert_type: 'always',
      display_type: 'Always', message: 'sorted', id: 'sorted', condition: false, details: {},
      location: {} } }));
  if (next === undefined) return response.end(registers.get(key) ?? 'null');
  if (expected && registers.get(key) !== expected) return response.writeHead(412).end();
  appendFileSync('journal', '\\n' + key + '=' + next + ';\\n', { flush: true });
  registers.set(key, next);
  response.end();
}).listen(7392, host);
`;

const TARGET = `
export default {
  name: 'registers',
  summary: 'registers on one node',
  nodeCount: 1,
  ports: [7392],
  settings: { defect: { doc: 'what is wrong', default: 'none' }, without: { doc: 'left out', default: 'none' } },
  command: ({ host, settings }) => ({ run: ['node', import.meta.dirname + '/server.mjs', host, settings.defect] }),
  clients: {
    register: ({ host, settings }) => ({
      async invoke({ f, key, value }) {
        if (settings.without.split('+').includes(f)) return { type: 'fail', error: 'not-supported' };
        const change = f === 'read' ? '' : f === 'write' ? '/' + value : '/' + value[1] + '/' + value[0];
        const response = await fetch('http://' + host + ':7392/' + key + change);
        const text = await response.text();
        if (response.status === 412) return { type: 'fail', error: 'precondition-failed' };
        if (!response.ok) throw new Error('HTTP ' + response.status + ': ' + text);
        return f === 'read' ? { type: 'ok', value: JSON.parse(text) } : { type: 'ok' };
      },
    }),
  },
  errors: { ECONNREFUSED: 'connection-refused' },
};
`;

/** The arguments of a short simulated run. */
export const SERVICE = './target.mjs --on sim -t 2 --recovery 2 --op-timeout 0.5 -r 20 -c 2 --no-report';

export function serviceUser(files = {}) {
  return new InProcessUser({ 'server.mjs': SERVER, 'target.mjs': TARGET, ...files });
}

export function codesOf(json) {
  return json.causes.map(({ code }) => code);
}
