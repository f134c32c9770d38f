/**
 * A protocol step is one kind of request of one node, such as its `COMMIT` or its `SET lock:*`, together with
 * the reply. A step fault waits for the next such request or reply, and affects only that connection.
 */

import type { NodeId } from '../node.ts';
import { type FaultTraits, isFaultOfKind } from './fault-kind.ts';
import type { FaultRecord } from './fault-record.ts';
import type { ConnectionEnding } from './proxy-outage.ts';

/** A kind of request that a node has sent, or has received from a client. */
export interface ProtocolStep {
  readonly node: NodeId;
  /** The request without its values, such as `UPDATE accounts SET balance = ?` or `POST /orders/*`. */
  readonly name: string;
  /** Set if a client of the workload sends the request to the node. */
  readonly isFromClient: boolean;
  /** False if the request only reads, or writes inside a transaction that has yet to commit. */
  readonly hasEffect: boolean;
  /** Undefined if the traffic cannot be decoded. */
  readonly protocol?: 'postgres' | 'mysql' | 'redis' | 'http';
  /** Set if the request sets up its connection, as a login does. */
  readonly isHandshake?: boolean;
  /** Set while the run has not seen the step recur, as for a request with a generated name. */
  readonly isTransient?: true;
  /** The name of a listed pattern that stands for this step and many similar ones. */
  readonly pattern?: string;
  /** The other names that release 0.3.0 gave these requests. They can contain values, so never show them. */
  readonly formerNames?: ReadonlySet<string>;
}

/** As the name in a step fault, it matches every step. */
export const ANY_STEP = '*';
/** The name of every request that no decoder understands. */
export const UNDECODED_STEP = 'data';

/** A program that closes sooner after a write has not waited for a reply, as after a logout. */
export const ABANDONED_AFTER_NS = 10e6;

export interface StepFault {
  /**
   * `pause` and `kill` affect the node, and a killed node's request is lost. The others affect the
   * connection: `close` ends it in an orderly way, and `cut` ends it after the first part of a reply.
   */
  readonly action: 'reset' | 'hold' | 'pause' | 'kill' | 'close' | 'cut';
  /** The fault waits for a step of one of these nodes. */
  readonly nodes: readonly NodeId[];
  /** The name of the step, or the start of it. In a whole name, `{name}` stands for any one word. */
  readonly step: string;
  /** At `reply`, the request has been processed. At `request`, it has not. */
  readonly at: 'request' | 'reply';
  /** How long the message is held, or the node is paused or down. */
  readonly durationMs?: number;
  /** The number of matching messages that the fault affects. Default: 1. */
  readonly times?: number;
  /**
   * Limits the fault to a node's handshakes, or to the connections that the node opens from now on in place
   * of lost ones, with their handshakes. Without a phase, a handshake matches only by its name.
   */
  readonly phase?: 'handshake' | 'recovery';
  /** The number of matching messages that pass first on each connection. Default: 0. */
  readonly skip?: number;
  /** Of a reset or a close at a node's own request: its other connections to that server end too. */
  readonly endsPool?: boolean;
  /** Of a cut: the share that arrives of the server's write, from the start of the reply. Default: 0.5. */
  readonly keepRatio?: number;
  /** Of a cut. Default: `close`. */
  readonly ending?: ConnectionEnding;
}

/** A request or reply that a step fault has affected. */
export interface StepHit extends Pick<ProtocolStep, 'node' | 'isFromClient'> {
  /** The name of the step. */
  readonly step: string;
  readonly atMs: number;
  /** On a real deployment, `atMs` is the time of the match, and the fault took effect by this time. */
  readonly confirmedMs?: number;
  /** Of a cut: the bytes that it let through, from the start of the reply. */
  readonly keptBytes?: number;
  /** With `endsPool`: the number of other connections that ended, if any did. */
  readonly othersEnded?: number;
  /** A real deployment records the link if it could not decode the traffic. The port is the server's. */
  readonly undecodedLink?: { readonly from: string; readonly to: string; readonly port: number };
}

/** The record of a step fault has the time at which it was armed. This is when it first took effect. */
export function firstHitOf({ evidence }: Pick<FaultRecord, 'evidence'>): StepHit | undefined {
  return isHit(evidence?.firstHit) ? evidence.firstHit : undefined;
}

/** Every request or reply that a step fault has affected, in time order. Only its heal records them. */
export function hitsOf({ evidence }: Pick<FaultRecord, 'evidence'>): StepHit[] {
  return [evidence?.firstHit, evidence?.laterHits].flat().filter(isHit);
}

function isHit(value: unknown): value is StepHit {
  const hit = (value ?? {}) as Partial<StepHit>;
  return typeof hit.atMs === 'number' && typeof hit.step === 'string' && typeof hit.node === 'string';
}

/** The name of the nemesis that injects step faults. */
export const STEP_NEMESIS = 'step';

/** Whether a fault waits for a protocol step. */
export function isStepFault(fault: FaultTraits & { readonly f: string }): boolean {
  return isFaultOfKind(fault, 'step');
}

/** The functions of the operations that armed the step faults among these. */
export function armingFunctions(faults: readonly FaultRecord[]): ReadonlySet<string> {
  return new Set(faults.filter(isStepFault).map(({ f }) => f));
}
