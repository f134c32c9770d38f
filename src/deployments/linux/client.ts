/** Clients for programs on `Env`. They run in the control process and connect to the nodes directly. */

import type { Client } from '../../core/client.ts';
import type { Completion } from '../../core/history/op.ts';
import type { NodeId } from '../../core/node.ts';
import { asProgram } from '../../env/assertions/ambient.ts';
import type { LogEvent } from '../../env/env.ts';
import type { AddressBook } from '../../env/real/dialler.ts';
import { RealEnv } from '../../env/real/real-env.ts';
import { programTarget } from '../../target/server-target.ts';
import { ServingNodeTracker } from '../../target/serving-node.ts';
import type { ClientFactory } from '../../target/target.ts';
import type { ClusterSpec } from '../deployment.ts';

export interface ClientHost {
  readonly spec: ClusterSpec;
  readonly cluster: string;
  readonly addressOf: AddressBook;
  readonly onLog: (id: NodeId, event: LogEvent) => void;
  /** A client threw outside `invoke`. */
  readonly onCrash: (id: NodeId, error: unknown) => void;
  /** An operation completed. */
  readonly onDone: () => void;
  readonly onClose: (client: LocalClient) => void;
}

export interface LocalClient extends Client {
  /** What the program sends in its own `close` is still delivered. Safe to call twice. */
  close(): Promise<void>;
}

/** A client's id, its factory, and the node that it contacts first. */
export interface ClientToMake<M> {
  readonly id: string;
  readonly factory: ClientFactory<M>;
  readonly node: NodeId;
}

export function makeClient<M>(host: ClientHost, { id, factory, node }: ClientToMake<M>): LocalClient {
  const { spec } = host;
  let complete: ((completion: Completion) => void) | null = null;
  const env = new RealEnv<M>({
    id,
    nodes: spec.nodes,
    protocol: programTarget(spec.target).protocol,
    cluster: host.cluster,
    addressOf: host.addressOf,
    seed: spec.seed,
    settings: spec.settings,
    opTimeoutMs: spec.opTimeoutMs,
    onLog: (event) => host.onLog(id, event),
    onCrash: (error) => {
      host.onCrash(id, error);
      complete?.({ type: 'info', error: 'client-error' });
    },
  });
  const program = asProgram(env.assertionSink, () => factory(env, node));
  const tracker = new ServingNodeTracker(env, program);
  env.attach(tracker);
  let closed: Promise<void> | null = null;
  const end = (): Promise<void> => {
    complete = null;
    program.close();
    host.onClose(client);
    return env.shutDown();
  };
  const client: LocalClient = {
    invoke(op, done) {
      complete = (completion) => {
        complete = null;
        done(completion);
        host.onDone();
      };
      const current = complete;
      tracker.reset();
      asProgram(env.assertionSink, () => program.invoke(op, current));
    },
    get servingNode() {
      return tracker.node;
    },
    close() {
      closed ??= end();
      return closed;
    },
  };
  return client;
}
