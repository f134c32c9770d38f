/**
 * The manifest lists a store's tables, newest first, and the position that they reach. Replacing it is the
 * commit point of a flush or a compaction.
 *
 *     crc32 | format | length | position … | length | (number | bytes | checksum | entries) …
 */
import { MalformedError, Reader } from '../../wire/reader.ts';
import { Writer } from '../../wire/writer.ts';
import { crc32 } from '../crc32.ts';
import type { TableFile } from './table.ts';

const FORMAT = 1;

export interface Manifest {
  readonly position: readonly number[];
  readonly tables: readonly TableFile[];
}

export function encodeManifest({ position, tables }: Manifest): Uint8Array {
  const to = new Writer(256).u32(0).varint(FORMAT).varint(position.length);
  for (const number of position) to.varint(number);
  to.varint(tables.length);
  for (const { number, bytes, sum, count } of tables) to.varint(number).varint(bytes).u32(sum).varint(count);
  return to.patchU32(0, crc32(to.buffer, 4, to.length)).bytesView();
}

/** Throws `MalformedError`. */
export function decodeManifest(bytes: Uint8Array): Manifest {
  const from = new Reader(bytes);
  if (from.u32() !== crc32(bytes, 4)) throw new MalformedError('its checksum is wrong');
  const format = from.varint();
  if (format !== FORMAT) throw new MalformedError(`its format is ${format}, and only ${FORMAT} is known`);
  const list = <T>(read: () => T): T[] => Array.from({ length: from.varint() }, read);
  return {
    position: list(() => from.varint()),
    tables: list(() => ({
      number: from.varint(),
      bytes: from.varint(),
      sum: from.u32(),
      count: from.varint(),
    })),
  };
}
