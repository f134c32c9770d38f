/** The cluster metadata as a Raft state machine. Each command is a `Change`. */
import { type Capture, Reader, Writer, wholeCapture } from '../../../src/index.ts';
import type { StateMachine } from '../../raft/system.ts';
import { change, type Rules } from './changes.ts';
import { EMPTY_METADATA, type MetadataState, metadataState } from './state.ts';

const NO_RESPONSE = new Uint8Array(0);

export class MetadataMachine implements StateMachine {
  readonly #rules: Rules;
  state: MetadataState = EMPTY_METADATA;
  /** Log index of the last applied command. */
  index = 0;

  constructor(rules: Rules) {
    this.#rules = rules;
  }

  apply(command: Uint8Array, index: number): Uint8Array {
    this.index = index;
    this.state = this.#rules.apply(this.state, change.decode(new Reader(command)));
    return NO_RESPONSE;
  }

  query(): Uint8Array {
    return NO_RESPONSE;
  }

  readonly sizeBytes = 0;

  capture(): Capture {
    const writer = new Writer().varint(this.index);
    metadataState.encode(this.state, writer);
    return wholeCapture(writer.bytesCopy());
  }

  clear(): void {
    this.state = EMPTY_METADATA;
    this.index = 0;
  }

  restore(part: Uint8Array): void {
    const reader = new Reader(part);
    this.index = reader.varint();
    this.state = metadataState.decode(reader);
  }
}
