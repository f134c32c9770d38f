/**
 * The entry point of a gateway: `node gateway.js CLUSTER PORT [HOST]` serves a running cluster over HTTP. It
 * has no authentication, so it listens on loopback by default.
 */

import { randomBytes } from 'node:crypto';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { FaultlineError, messageOf } from '../core/errors.ts';
import type { Gateway, HttpRequest, HttpResponse } from '../env/http.ts';
import { RealEnv } from '../env/real/real-env.ts';
import { homeNode, loadCluster } from './cluster-file.ts';
import { exitWith } from './exit.ts';

const BODY_BYTES_MAX = 8 << 20;

async function bodyOf(request: IncomingMessage): Promise<string> {
  const parts: Buffer[] = [];
  let size = 0;
  for await (const part of request as AsyncIterable<Buffer>) {
    size += part.length;
    if (size > BODY_BYTES_MAX) throw new FaultlineError('too-large', 'the request is too large');
    parts.push(part);
  }
  return Buffer.concat(parts).toString('utf8');
}

async function requestOf(request: IncomingMessage): Promise<HttpRequest> {
  const url = new URL(request.url ?? '/', 'http://gateway');
  const headers = Object.entries(request.headers).map(([name, value]) => [name, String(value)]);
  return {
    method: request.method ?? 'GET',
    path: url.pathname,
    query: Object.fromEntries(url.searchParams),
    headers: Object.fromEntries(headers),
    body: await bodyOf(request),
  };
}

function responseFor(response: ServerResponse): HttpResponse {
  return {
    begin: (status, headers) => void response.writeHead(status, headers).flushHeaders(),
    write: (part) => void response.write(part),
    end: () => void response.end(),
    get isOpen() {
      return !response.destroyed && !response.writableEnded;
    },
  };
}

async function main([source, port, host = '127.0.0.1']: readonly string[]): Promise<void> {
  if (source === undefined || port === undefined)
    throw new FaultlineError('bad-argument', 'usage: gateway.js CLUSTER.json PORT [HOST]');
  const { cluster, target } = await loadCluster(source);
  if (target.gateway === undefined)
    throw new FaultlineError('not-supported', `${target.name} has no gateway for HTTP`);
  const env = new RealEnv<unknown>({
    ...cluster,
    id: `gateway.${randomBytes(6).toString('hex')}`,
    protocol: target.protocol,
    addressOf: (id) => cluster.addresses[id],
    onLog: () => {},
    onCrash: exitWith,
  });
  const gateway: Gateway<unknown> = target.gateway(env, homeNode(cluster));
  env.attach(gateway);
  const server = createServer((request, response) => {
    requestOf(request).then(
      (whole) => env.enter(() => gateway.onRequest(whole, responseFor(response))),
      (error: unknown) => response.writeHead(400).end(`${messageOf(error)}\n`),
    );
  });
  server.on('error', exitWith).listen(Number(port), host);
}

main(process.argv.slice(2)).catch(exitWith);
