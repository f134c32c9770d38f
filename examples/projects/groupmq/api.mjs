// PUT /jobs/N adds job N to one of three groups.
import { createServer } from 'node:http';
import { queue } from './queue.mjs';

const [host, port] = process.argv.slice(2);
createServer((request, response) => {
  const n = Number(request.url.split('/').pop());
  queue.add({ groupId: `g${n % 3}`, data: { n } }).then(
    () => response.end(),
    (error) => response.writeHead(500).end(String(error)),
  );
}).listen(Number(port), host);
