/** Remembers which images an archive or a reference of the engine had, so that it is not read again. */
import { hash } from 'node:crypto';
import * as fs from 'node:fs';
import type { Image } from './image.ts';
import { pathIn } from './layout.ts';
import type { Staging } from './staging.ts';
import { storedImage } from './store.ts';

export interface Source {
  /** The path of an archive, or a normalized reference. */
  readonly key: string;
  /** The version changes when the content does. */
  readonly version: string;
}

export interface SourceRecord extends Source {
  readonly images: readonly (readonly [reference: string, id: string])[];
}

function fileOf({ key }: Source): string {
  return pathIn('sources', hash('sha256', key));
}

export function readRecord(file: string): SourceRecord | undefined {
  try {
    return JSON.parse(fs.readFileSync(file, 'utf8'));
  } catch {
    return undefined;
  }
}

export function writeRecord(record: SourceRecord, staging: Staging): void {
  staging.publish(fileOf(record), JSON.stringify(record));
}

/** Undefined unless the source is unchanged and all its images are still stored. */
export function recordedImages(source: Source): ReadonlyMap<string, Image> | undefined {
  const record = readRecord(fileOf(source));
  if (record?.version !== source.version) return undefined;
  const images = new Map<string, Image>();
  for (const [reference, id] of record.images) {
    const image = storedImage(id);
    if (image === undefined) return undefined;
    images.set(reference, image);
  }
  return images;
}
