/**
 * The manifest records the current checkpoint, its file and its length. Replacing the manifest atomically is
 * the commit point of a new checkpoint.
 *
 *     crc32 | format | checkpoint | file number | size of the full capture
 */
import { MalformedError, Reader } from '../../wire/reader.ts';
import { Writer } from '../../wire/writer.ts';
import { crc32 } from '../crc32.ts';
import { type Checkpoint, readCheckpoint, writeCheckpoint } from './checkpoint.ts';

const FORMAT = 1;

export interface Manifest {
  readonly checkpoint: Checkpoint;
  /** The file number. */
  readonly file: number;
  /** Size of the full capture; the rest of the file holds its deltas. */
  readonly fullBytes: number;
}

export function encodeManifest({ checkpoint, file, fullBytes }: Manifest): Uint8Array {
  const writer = new Writer().u32(0).varint(FORMAT);
  writeCheckpoint(checkpoint, writer);
  writer.varint(file).varint(fullBytes);
  return writer.patchU32(0, crc32(writer.buffer, 4, writer.length)).bytesView();
}

/** Throws `MalformedError`. */
export function decodeManifest(bytes: Uint8Array): Manifest {
  const reader = new Reader(bytes);
  if (reader.u32() !== crc32(bytes, 4)) throw new MalformedError('its checksum is wrong');
  const format = reader.varint();
  if (format !== FORMAT) throw new MalformedError(`its format is ${format}, and only ${FORMAT} is known`);
  return { checkpoint: readCheckpoint(reader), file: reader.varint(), fullBytes: reader.varint() };
}
