/** The HTTP side of the examples that store sets: `POST /KEY/ELEMENT` adds, and `GET /KEY` reads. */
import { createServer } from 'node:http';

/** `add` and `read` return promises. If one rejects, the response has status 500. */
export function serveSets({ add, read }) {
  const [host, port] = process.argv.slice(2);
  createServer(async (request, response) => {
    const [, key, element] = request.url.split('/');
    try {
      const result = request.method === 'POST' ? await add(key, Number(element)) : await read(key);
      response.end(JSON.stringify(result ?? null));
    } catch (error) {
      console.error(error.message);
      response.writeHead(500).end();
    }
  }).listen(Number(port), host);
}

/** `sets` is an object of arrays. */
export function addTo(sets, key, element) {
  sets[key] ??= [];
  if (!sets[key].includes(element)) sets[key].push(element);
}
