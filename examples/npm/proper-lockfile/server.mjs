/**
 * Issues ids from a counter file that several processes share and guard with proper-lockfile. Each process
 * keeps one id in reserve, so all of them ask for the lock when they start.
 */
import { readFile, rename, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { lock } from 'proper-lockfile';

const [host, port, node, mayReclaim] = process.argv.slice(2);
// Beside the data directories of the nodes.
const COUNTER = '../counter';
const WORK_MS = 100;
const OPTIONS = {
  realpath: false,
  stale: mayReclaim === 'true' ? 3000 : Number.POSITIVE_INFINITY,
  update: 1000,
  retries: { retries: 1000, factor: 1, minTimeout: 50, randomize: true },
};

async function reserveId() {
  const release = await lock(COUNTER, OPTIONS);
  try {
    const id = Number(await readFile(COUNTER, 'utf8').catch(() => 0)) + 1;
    await sleep(WORK_MS);
    await writeFile(`${COUNTER}.${node}`, String(id));
    await rename(`${COUNTER}.${node}`, COUNTER);
    return id;
  } finally {
    await release();
  }
}

let reserved = reserveId();

createServer(async (_request, response) => {
  const id = reserved;
  reserved = id.then(reserveId);
  response.end(String(await id));
}).listen(Number(port), host);
