/** A real server whose writes change the records that it had before the test. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../../tools/bench/shared/free-ports.ts';
import { InProcessUser } from '../cli/in-process.ts';

/** It drops the record 1 when it has created `limit` others since its start. */
const SERVER = `
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
const [file, limit, host, port] = process.argv.slice(2);
const seed = { id: 1, title: 'seed ' + Math.random() };
let notes = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : [seed];
let count = 0;
createServer(async (request, response) => {
  const id = Number(request.url.split('/')[2]);
  if (request.method === 'GET') {
    const shown = id ? notes.find((each) => each.id === id) : notes;
    return response.writeHead(shown ? 200 : 404).end(JSON.stringify(shown ?? {}));
  }
  const note = { ...(await json(request)), id: notes.at(-1).id + 1 };
  notes.push(note);
  const isDue = limit === 'load' ? /\\D\\d{1,3}$/.test(note.title) : ++count >= limit;
  if (isDue) notes = notes.filter((each) => each.id !== 1);
  writeFileSync(file, JSON.stringify(notes));
  response.end(JSON.stringify(note));
}).listen(Number(port), host);`;
const [PORT] = await freePorts(1);
const OPTIONS = 'target.yaml --on local -t 0.5 --rate 100';

function userWith(file: string, limit: string): InProcessUser {
  const target = `
run: node {dir}/server.mjs ${file} ${limit} {host} {port}
ports: [${PORT}]
resources:
  /notes: { example: { title: a }, update: false, delete: false, listLimit: 1000 }`;
  return new InProcessUser({ 'target.yaml': target, 'server.mjs': SERVER });
}

/** A store outside the target's directory, as a database server would be. */
function ownStore(): string {
  const directory = mkdtempSync(`${tmpdir()}/store-`);
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(`${directory}/db.json`, JSON.stringify([{ id: 1, title: 'dear diary' }]));
  return `${directory}/db.json`;
}

it('is unknown for every command if the load removes a record, and stores none of its values', async () => {
  const user = userWith(ownStore(), 'load');
  const { exitCode, stdout, stderr } = await user.run(`test ${OPTIONS}`);
  expect(stdout).toMatch(/UNKNOWN.*the record 1 of \/notes is gone/s);
  expect(stderr).toMatch(/"title": "dear diary".*mayChange: true/s);
  const again = await user.run('check latest --json');
  expect([exitCode, again.exitCode]).toEqual([2, 2]);
  expect(again.stdout).toContain('changed-records');
  const files = readdirSync(`${user.dir}/runs/latest/`, { withFileTypes: true }).filter((each) =>
    each.isFile(),
  );
  const stored = files.map(({ name }) => readFileSync(`${user.dir}/runs/latest/${name}`, 'utf8'));
  expect(stored.join()).not.toContain('dear diary');
});

it('ends a soak after the seed that has removed a record', async () => {
  const { exitCode, stdout, stderr } = await userWith(ownStore(), 'load').run(
    `soak ${OPTIONS} --seeds 3 --jobs 1 --nemesis none`,
  );
  expect(stdout).toMatch(/1 seed.*the record 1 of \/notes is gone/s);
  expect(stderr).toContain('"title": "dear diary"');
  expect(exitCode).toBe(2);
});

it('stops before the load if the check removes a record', async () => {
  const { exitCode, stderr } = await userWith(ownStore(), '1').run(`test ${OPTIONS} --no-report`);
  expect(stderr).toMatch(/the check stopped.*the record 1 of \/notes is gone/s);
  expect(exitCode).toBe(254);
});

it('is valid if each start recreates the record', async () => {
  const { exitCode, stdout } = await userWith('{data}/db.json', '1').run(`test ${OPTIONS} --no-report`);
  expect(stdout).toMatch(/VALID.*each\s+start\s+recreates/s);
  expect(stdout.match(/only the records of \/notes are watched/g)).toHaveLength(1);
  expect(exitCode).toBe(0);
});
