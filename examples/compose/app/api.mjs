// POST /orders/ID accepts an order, once. POST /pickups removes one shipped order. GET /shipped lists them.
import { createServer } from 'node:http';
import { ORDERS_AS_JSON, redis } from './redis.mjs';

const BUSY = `redis.call('EXISTS', 'pending', 'busy') > 0`;
const ACCEPT = `
  if redis.call('SADD', 'accepted', ARGV[1]) == 1 then redis.call('RPUSH', 'pending', ARGV[1]) end
  return '{}'`;

function handle({ method, url }) {
  const order = /^\/orders\/(\d+)$/.exec(url)?.[1];
  if (method === 'POST' && order !== undefined) return redis(ACCEPT, order);
  if (method === 'POST' && url === '/pickups')
    return redis(
      `return cjson.encode({ order = tonumber(redis.call('LPOP', 'shipped') or ''), busy = ${BUSY} })`,
    );
  return redis(`local orders = redis.call('LRANGE', 'shipped', 0, -1)
    return '{"busy":' .. tostring(${BUSY}) .. ',"orders":' .. ${ORDERS_AS_JSON} .. '}'`);
}

createServer(async (request, response) => {
  try {
    response.end(JSON.stringify(await handle(request)));
  } catch (error) {
    response.writeHead(503).end(error.message);
  }
}).listen(8080, () => console.log('listening on port 8080'));
