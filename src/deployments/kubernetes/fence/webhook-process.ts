/** The server of the admission webhook, which makes faultline's sidecar the first container of a pod. */
import { once } from 'node:events';
import { createServer } from 'node:https';
import { json } from 'node:stream/consumers';
import { serveAgent } from '../../linux/agent/agent-process.ts';
import type { Pod } from '../objects.ts';
import { selfSignedCertificate } from './certificate.ts';
import type { WebhookSetup } from './webhook.ts';

interface Review {
  readonly request: { readonly uid: string; readonly object: Pod };
}

function reviewed({ request, ...type }: Review, { sidecar, imagePullSecrets }: WebhookSetup): object {
  const { spec } = request.object;
  const secrets = [...((spec.imagePullSecrets ?? []) as object[]), ...imagePullSecrets];
  const distinct = [...new Map(secrets.map((each) => [JSON.stringify(each), each])).values()];
  const operations = [
    { op: 'add', path: '/spec/initContainers', value: [sidecar, ...(spec.initContainers ?? [])] },
    { op: 'add', path: '/spec/imagePullSecrets', value: distinct },
  ];
  const patch = Buffer.from(JSON.stringify(operations)).toString('base64');
  return { ...type, response: { uid: request.uid, allowed: true, patchType: 'JSONPatch', patch } };
}

async function listen(setup: WebhookSetup): Promise<string> {
  const identity = selfSignedCertificate(setup.host);
  const server = createServer(identity, async (request, response) => {
    try {
      const body = JSON.stringify(reviewed((await json(request)) as Review, setup));
      response.writeHead(200, { 'content-type': 'application/json' }).end(body);
    } catch {
      response.writeHead(400).end();
    }
  });
  await once(server.listen(setup.port), 'listening');
  return identity.cert;
}

serveAgent({ handlers: { listen }, heal: async () => {}, close: async () => {} });
