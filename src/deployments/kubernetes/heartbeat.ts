/**
 * A Lease in the run's namespace, which the control process renews. It lets `heal` on any machine tell a
 * run in progress from one whose machine is gone.
 */
import type { KubeApi } from './api.ts';
import type { Metadata } from './objects.ts';
import { apiVersionOf, pathIn } from './resources.ts';

const NAME = 'faultline-control';
const RENEWAL_MS = 10_000;
export const SILENCE_S_MAX = 300;

export class Heartbeat {
  readonly #api: KubeApi;
  readonly #namespace: string;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(api: KubeApi, namespace: string) {
    this.#api = api;
    this.#namespace = namespace;
  }

  async start(): Promise<void> {
    await this.#api.create(pathIn(this.#namespace, 'Lease'), {
      apiVersion: apiVersionOf('Lease'),
      kind: 'Lease',
      metadata: { name: NAME },
      spec: { leaseDurationSeconds: SILENCE_S_MAX, ...this.#renewal() },
    });
    if (this.#isStopped) return;
    const path = pathIn(this.#namespace, 'Lease', NAME);
    // A renewal that fails is made up for by the next one.
    const renew = (): void => void this.#api.patch(path, { spec: this.#renewal() }).catch(() => {});
    this.#timer = setInterval(renew, RENEWAL_MS).unref();
  }

  stop(): void {
    this.#isStopped = true;
    clearInterval(this.#timer);
  }

  /** Kubernetes requires microseconds. The time is the API server's, so that no two machines must agree. */
  #renewal(): { readonly renewTime: string } {
    return { renewTime: new Date(this.#api.serverNowMs).toISOString().replace('Z', '000Z') };
  }
}

/** Whether the namespace's control process has been silent for longer than `SILENCE_S_MAX`. */
export async function hasExpired(api: KubeApi, { name, creationTimestamp = '' }: Metadata): Promise<boolean> {
  const lease = await api.find<{ spec?: { renewTime?: string } }>(pathIn(name, 'Lease', NAME));
  return api.serverNowMs - Date.parse(lease?.spec?.renewTime ?? creationTimestamp) > SILENCE_S_MAX * 1000;
}
