/** The network modules of a simulated Node program. */
import type { ProgramHost } from '../program-host.ts';
import { createDgram } from './dgram.ts';
import { createDns } from './dns.ts';
import { createFetchGlobals } from './fetch/fetch.ts';
import { createHttp } from './http.ts';
import { createNet } from './net.ts';
import { createHttp2, createHttps, createTls } from './unsupported.ts';

/** By module name. `fetch` is not a module: it holds the globals that use the network. */
export const NET_MODULES: Record<string, (host: ProgramHost) => object> = {
  net: createNet,
  http: createHttp,
  dgram: createDgram,
  dns: createDns,
  'dns/promises': (host) => host.builtin<{ promises: object }>('dns').promises,
  tls: createTls,
  https: createHttps,
  http2: createHttp2,
  fetch: createFetchGlobals,
};
