/** The `Env` of a process on real Kubernetes, where members are resolved through DNS. */
import { RealEnv, type RealEnvOptions } from '../../../src/env/real/real-env.ts';
import { settingsInForce } from '../../../src/index.ts';
import { POD } from '../controller/manifests.ts';
import { memberNames } from '../members.ts';
import { type Message, protocol } from '../messages.ts';
import { SETTINGS } from '../settings.ts';

/** Address slots: two more than the maximum database size, since members on lost nodes keep theirs. */
export const ADDRESS_SLOTS = 9;

type PodEnvOptions = Pick<RealEnvOptions<Message>, 'id' | 'dataDirectory' | 'onLog' | 'onCrash'>;

/** The environment's nodes are the address slots of this database, which must be in the same namespace. */
export function envFor(database: string, options: PodEnvOptions): RealEnv<Message> {
  return new RealEnv({
    ...options,
    nodes: memberNames(database, ADDRESS_SLOTS),
    protocol,
    cluster: database,
    addressOf: (slot) => ({ host: `${slot}.${database}`, port: POD.port }),
    settings: settingsInForce(SETTINGS),
    findDeadLines: true,
  });
}
