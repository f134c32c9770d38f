/** A target that names a Compose file and brings clients for it. See docs/reference/compose.md. */
import type { RecoveryDeclaration } from '../core/liveness/declared-bounds.ts';
import type { ClientDescription } from './client-description.ts';
import type { ServerTarget } from './server-target.ts';

type Shared =
  | 'name'
  | 'workloads'
  | 'setUp'
  | 'role'
  | 'cluster'
  | 'errors'
  | 'settings'
  | 'readyTimeoutS'
  | 'readClock'
  | 'survivesLostDisks';

export interface ComposeTarget<Description extends ClientDescription = never>
  extends Pick<ServerTarget, Shared>,
    RecoveryDeclaration {
  readonly summary?: string;
  /** Clients by workload name. They replace those of `x-faultline.clients` for the same workloads. */
  readonly clients: ServerTarget<Description>['clients'];
  /** The Compose file, or several that are merged in order. Relative to the target's module. */
  readonly compose: string | readonly string[];
  /** Variables for interpolation in the file, in addition to the environment and `.env`. */
  readonly environment?: Readonly<Record<string, string>>;
  /** For the `upgrade` nemesis: an override file, relative to the target's module, or images by service. */
  readonly upgrade?: string | Readonly<Record<string, string>>;
  /** The service that the clients connect to. Default: all services, in turn. */
  readonly clientService?: string;
}
