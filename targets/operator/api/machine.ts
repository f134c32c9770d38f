/** The registry as a replicated state machine. A command is a write with its requester and timestamp. */
import { type Capture, type Codec, Reader, Writer, wholeCapture, wire } from '../../../src/index.ts';
import type { StateMachine } from '../../raft/system.ts';
import type { Registry } from './registry.ts';
import { type ApiResponse, auditEntry, type Call, call, kubeObject } from './requests.ts';

const { float, list, record, text, uint } = wire;

/** A write proposed to the log. `from` and `id` identify the client and request to respond to. */
export interface Command {
  readonly from: string;
  readonly id: number;
  readonly nowMs: number;
  readonly call: Call;
}

export interface Applied {
  readonly command: Command;
  readonly result: ApiResponse;
}

const command: Codec<Command> = record<Command>({ from: text, id: uint, nowMs: float, call });
const objects = list(kubeObject);
const steps = list(auditEntry);
const NO_RESULT = new Uint8Array(0);

export class RegistryMachine implements StateMachine {
  readonly registry: Registry;
  /** The last applied command and its result. */
  latest: Applied | null = null;

  constructor(registry: Registry) {
    this.registry = registry;
  }

  apply(bytes: Uint8Array): Uint8Array {
    const read = command.decode(new Reader(bytes));
    const { call, nowMs } = read;
    if (call.kind !== 'change') return NO_RESULT;
    const result = this.registry.apply(call.change, { by: call.by, fence: call.fence, nowMs });
    this.latest = { command: read, result };
    return NO_RESULT;
  }

  query(): Uint8Array {
    return NO_RESULT;
  }

  readonly sizeBytes = 0;

  capture(): Capture {
    const { registry } = this;
    const writer = new Writer().varint(registry.revision);
    objects.encode(registry.list([]), writer);
    steps.encode(registry.trail.steps, writer);
    return wholeCapture(writer.bytesCopy());
  }

  clear(): void {
    this.registry.clear();
  }

  restore(part: Uint8Array): void {
    const reader = new Reader(part);
    const revision = reader.varint();
    this.registry.restore(objects.decode(reader), revision);
    this.registry.trail.restore(steps.decode(reader));
  }
}

export function commandBytes(given: Command): Uint8Array {
  const writer = new Writer(256);
  command.encode(given, writer);
  return writer.bytesCopy();
}
