/** The world of a process in a real Kubernetes: members are found by the DNS. */
import { RealEnv, type RealEnvOptions } from '../../../src/env/real/real-env.ts';
import { settingsInForce } from '../../../src/index.ts';
import { POD } from '../controller/parts.ts';
import { memberNames } from '../members.ts';
import { type Message, protocol } from '../messages.ts';
import { SETTINGS } from '../settings.ts';

/** Two more than the largest database has: the places of members on nodes that are lost stay taken. */
export const PLACES = 9;

type PodEnvOptions = Pick<RealEnvOptions<Message>, 'id' | 'dataFolder' | 'onLog' | 'onCrash'>;

/** Its nodes are the places of this database, which is in the same namespace. */
export function envFor(database: string, options: PodEnvOptions): RealEnv<Message> {
  return new RealEnv({
    ...options,
    nodes: memberNames(database, PLACES),
    protocol,
    cluster: database,
    addressOf: (place) => ({ host: `${place}.${database}`, port: POD.port }),
    settings: settingsInForce(SETTINGS),
    findDeadLines: true,
  });
}
