/** The HTTP front of the Node services. It stands in for a web framework, which no case is about. */
import { createServer } from 'node:http';

/** Serves `/NAME/1/2` with `routes[NAME](1, 2)`. An error becomes status 500. */
export function serve(routes) {
  const server = createServer(async (request, response) => {
    const [name, ...parameters] = request.url.slice(1).split('/');
    try {
      const result = await routes[name](...parameters.map(Number));
      response.end(JSON.stringify(result ?? null));
    } catch (error) {
      console.error(`${name} failed: ${error.message}`);
      response.writeHead(500).end(error.message);
    }
  });
  server.listen(8080, process.env.HOST);
}
