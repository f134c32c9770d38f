/** Sets in an append-only file, behind Express and express-graceful-exit. Each request takes 20 ms. */
import { appendFileSync, closeSync, fsyncSync, openSync, readFileSync, truncateSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import express from 'express';

const FILE = 'sets.log';
const { shutdown } = JSON.parse(process.env.SETTINGS);
const { default: gracefulExit } =
  shutdown === 'v0.4' ? await import('express-graceful-exit-0.4') : await import('express-graceful-exit');

for (const path of [FILE, '.']) {
  const fd = openSync(path, path === FILE ? 'a+' : 'r');
  fsyncSync(fd);
  closeSync(fd);
}
// A crash may have torn the last line.
const lines = readFileSync(FILE, 'utf8').split('\n').slice(0, -1);
truncateSync(FILE, lines.map((line) => `${line}\n`).join('').length);

const app = express();
app.use(gracefulExit.middleware(app));
app.use((_request, _response, next) => sleep(20).then(next));
app.post('/:key/:element', ({ params: { key, element } }, response) => {
  try {
    appendFileSync(FILE, `${key} ${element}\n`, { flush: true });
  } catch (error) {
    console.error(error);
    process.exit(1);
  }
  lines.push(`${key} ${element}`);
  response.end();
});
app.get('/:key', ({ params: { key } }, response) => {
  const own = lines.filter((line) => line.startsWith(`${key} `));
  response.json([...new Set(own.map((line) => Number(line.split(' ')[1])))]);
});

const server = app.listen(Number(process.env.PORT), process.env.HOST);
gracefulExit.init(server);
const options = shutdown === 'reject' ? { errorDuringExit: true } : {};
process.on('SIGTERM', () => gracefulExit.gracefulExitHandler(app, server, options));
