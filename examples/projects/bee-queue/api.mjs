// PUT /jobs/N saves job N.
import { createServer } from 'node:http';
import Queue from 'bee-queue';

const queue = new Queue('jobs', { redis: { url: process.env.REDIS_URL }, isWorker: false, getEvents: false });
queue.on('error', (error) => console.error(String(error)));

const [host, port] = process.argv.slice(2);
createServer((request, response) => {
  const job = queue.createJob({ n: Number(request.url.split('/').pop()) });
  job
    .retries(1000)
    .save()
    .then(
      () => response.end(),
      (error) => response.writeHead(500).end(String(error)),
    );
}).listen(Number(port), host);
