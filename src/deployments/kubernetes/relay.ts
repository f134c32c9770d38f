/**
 * The pod from which clients reach the nodes. Their connections travel through the API server, so the
 * control node needs no route to pods, and nothing is published.
 */
import { type ClientTunnel, openClientTunnel, RELAY } from '../docker/tunnel/client-tunnel.ts';
import type { Routes } from '../docker/tunnel/redirect.ts';
import type { BackendSpec } from '../linux/backend.ts';
import type { RunNamespace } from './namespace.ts';
import type { KubeObject } from './objects.ts';
import { idleContainer, ownPod, startInPod } from './own-pods.ts';

export const RELAY_POD = 'faultline-clients';
const NOBODY = 65534;

/** The pod meets the strictest Pod Security level. `more` has further fields of its specification. */
export function relayPod(spec: BackendSpec, more: object = {}): KubeObject {
  const container = idleContainer(spec, {
    runAsUser: NOBODY,
    runAsGroup: NOBODY,
    runAsNonRoot: true,
    capabilities: { drop: ['ALL'] },
    seccompProfile: { type: 'RuntimeDefault' },
  });
  return ownPod(RELAY_POD, 'clients', container, more);
}

/** The relay's pod must be running. */
export async function routeClients(
  namespace: RunNamespace,
  spec: BackendSpec,
  routes: readonly string[] | Routes,
): Promise<ClientTunnel> {
  const relay = await startInPod(namespace, RELAY_POD, RELAY);
  return openClientTunnel({ relay, routes, onFailure: spec.events.onFailure });
}
