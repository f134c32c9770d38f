/** Follows the requests and replies on all TCP connections between machines, and lists the distinct steps. */

import type { ProtocolStep, StepFault } from '../../core/faults/protocol-step.ts';
import { UNDECODED_STEP } from '../../core/faults/protocol-step.ts';
import type { Call } from '../call.ts';
import { ConnectionDecoder } from '../decoder.ts';
import { FormerNamer } from '../former-names.ts';
import { StepList } from './step-list.ts';

/** Bounds the memory of a connection whose requests get no replies. */
const UNANSWERED_MAX = 64;

/** One end of a simulated or a real connection. */
export interface WatchedEnd {
  readonly isActiveOpen: boolean;
  /** Null until the server's kernel has seen the connection. */
  readonly peer: WatchedEnd | null;
  /** The bytes of the peer that have reached this end. */
  readonly readByteCount: number;
  /** If this end opened its connection in place of a lost one: when that succeeded. Otherwise -1. */
  readonly reconnectedNs: number;
}

/** The node to which the steps of a connection belong. */
export type StepOwner = Pick<ProtocolStep, 'node' | 'isFromClient'>;

/** A program is about to send the request or the reply of a step. */
export interface StepEvent<End extends WatchedEnd = WatchedEnd> {
  readonly step: ProtocolStep;
  /** The request's name in release 0.3.0, if that was another. */
  readonly formerName?: string | undefined;
  readonly at: StepFault['at'];
  readonly sender: End;
  /** The bytes of the write. */
  readonly data: Uint8Array;
  /** Where the request or the reply begins in `data`, or 0 if it began in an earlier write. */
  readonly offset: number;
}

interface Conversation {
  readonly owner: StepOwner;
  readonly decoder: ConnectionDecoder;
  readonly formerNamer: FormerNamer;
  /** The calls whose request or reply the decoder has found in the current write. */
  readonly found: Call[];
  requestBytes: number;
  replyBytes: number;
  /** The requests whose replies cannot be decoded, each with the offset of its write in the stream. */
  readonly unanswered: { readonly step: ProtocolStep; readonly offset: number }[];
}

export class StepWatcher<End extends WatchedEnd> {
  readonly #ownerOf: (opener: End) => StepOwner;
  readonly #onStep: (event: StepEvent<End>) => void;
  /** By the end that opened the connection, which is taken for the one that sends requests. */
  readonly #conversations = new WeakMap<End, Conversation>();
  readonly #steps = new StepList();
  readonly #handshakeSteps = new StepList();
  readonly #formerNames = new WeakMap<Call, string>();
  #isStopped = false;

  constructor(ownerOf: (opener: End) => StepOwner, onStep: (event: StepEvent<End>) => void) {
    this.#ownerOf = ownerOf;
    this.#onStep = onStep;
  }

  /** In the order in which they first occurred, without handshakes. */
  get steps(): readonly ProtocolStep[] {
    return this.#steps.steps;
  }

  /** `clear` keeps these, because every new connection repeats them. */
  get handshakeSteps(): readonly ProtocolStep[] {
    return this.#handshakeSteps.steps;
  }

  get allSteps(): readonly ProtocolStep[] {
    return [...this.steps, ...this.handshakeSteps];
  }

  /** Forgets the steps so far, such as those that create a schema, which no fault could meet again. */
  clear(): void {
    this.#steps.clear();
  }

  /** Reports no further step, so that no armed fault takes effect. */
  stop(): void {
    this.#isStopped = true;
  }

  onWrite(sender: End, data: Uint8Array): void {
    if (this.#isStopped) return;
    const conversation = this.#conversationOf(sender.isActiveOpen ? sender : (sender.peer as End));
    if (sender.isActiveOpen) this.#onRequests(sender, data, conversation);
    else this.#onReplies(sender, data, conversation);
  }

  #conversationOf(opener: End): Conversation {
    if (!this.#conversations.has(opener))
      this.#conversations.set(opener, newConversation(this.#ownerOf(opener)));
    return this.#conversations.get(opener)!;
  }

  #onRequests(sender: End, data: Uint8Array, conversation: Conversation): void {
    const { decoder, found, unanswered, requestBytes } = conversation;
    decoder.write('client', data);
    conversation.requestBytes += data.length;
    const requests: (Call | undefined)[] = found.splice(0);
    // The frames that follow an HTTP upgrade are no requests.
    if (decoder.protocol === undefined || (decoder.isOpaque('client') && decoder.protocol !== 'http'))
      requests.push(undefined);
    for (const call of requests) {
      const step = protocolStep(conversation.owner, call);
      const formerName = call && this.#recordFormerName(call, conversation);
      this.#list(step, formerName);
      if (call === undefined || decoder.isOpaque('server')) unanswered.push({ step, offset: requestBytes });
      if (unanswered.length > UNANSWERED_MAX) unanswered.shift();
      const offset = Math.max(0, (call?.request.start ?? 0) - requestBytes);
      this.#onStep({ step, formerName, at: 'request', sender, data, offset });
    }
  }

  #onReplies(sender: End, data: Uint8Array, conversation: Conversation): void {
    const { decoder, found, unanswered, replyBytes } = conversation;
    decoder.write('server', data);
    conversation.replyBytes += data.length;
    for (const call of found.splice(0)) {
      const step = protocolStep(conversation.owner, call);
      if (!hasRequest(call)) this.#list(step);
      const offset = Math.max(0, call.reply!.start - replyBytes);
      this.#onStep({ step, formerName: this.#formerNames.get(call), at: 'reply', sender, data, offset });
    }
    // An opaque write counts as the reply to every request that the server has read by then.
    while (unanswered.length > 0 && unanswered[0]!.offset < sender.readByteCount)
      this.#onStep({ step: unanswered.shift()!.step, at: 'reply', sender, data, offset: 0 });
  }

  #recordFormerName(call: Call, { formerNamer }: Conversation): string | undefined {
    const name = formerNamer.nextName(call);
    if (name === call.name) return undefined;
    this.#formerNames.set(call, name);
    return name;
  }

  #list(step: ProtocolStep, formerName?: string): void {
    (step.isHandshake ? this.#handshakeSteps : this.#steps).add(step, formerName);
  }
}

function newConversation(owner: StepOwner): Conversation {
  const found: Call[] = [];
  const decoder = new ConnectionDecoder({
    omitsValues: true,
    onRequest: (call) => isStep(call) && hasRequest(call) && found.push(call),
    onReply: (call) => isStep(call) && found.push(call),
  });
  return {
    owner,
    decoder,
    formerNamer: new FormerNamer(),
    found,
    requestBytes: 0,
    replyBytes: 0,
    unanswered: [],
  };
}

function isStep({ isHandshake, isControl, name }: Call): boolean {
  return isHandshake || (!isControl && name !== '');
}

/** MySQL's greeting has none. */
function hasRequest({ request }: Call): boolean {
  return request.end > request.start;
}

/** Without a call, the step is a write that could not be decoded. */
function protocolStep({ node, isFromClient }: StepOwner, call: Call | undefined): ProtocolStep {
  if (call === undefined) return { name: UNDECODED_STEP, hasEffect: true, node, isFromClient };
  const { name, hasEffect, protocol, isHandshake } = call;
  return { name, hasEffect, node, isFromClient, protocol, isHandshake };
}
