/** Copies the images of an archive into the store, whether the archive is a file or comes from the engine. */
import { BadInputError } from '../../core/errors.ts';
import { evict, limitBytes } from './eviction.ts';
import type { Image } from './image.ts';
import { indexText } from './image-index.ts';
import { type Layer, storedLayer, storeLayer } from './layers.ts';
import { explainedStoreError, pathOfDigest } from './layout.ts';
import { lease, removeAbandoned } from './leases.ts';
import { type ArchivedImage, archivedImages, pinnedIds, requiredMember } from './manifests.ts';
import type { Members } from './members.ts';
import { recordedImages, type Source, writeRecord } from './sources.ts';
import { Staging } from './staging.ts';
import { storedImage } from './store.ts';
import { ArchiveError } from './tar.ts';

export interface ImportOptions {
  readonly signal?: AbortSignal | undefined;
  /** The callback is not called if everything is stored already. */
  readonly onProgress?: ((text: string) => void) | undefined;
}

export interface ImportSource extends Source {
  /** What messages call it. */
  readonly name: string;
  /** Resolves to the id of each reference. `storeAll` stores the images of an archive, and returns theirs. */
  read(staging: Staging, storeAll: (members: Members) => Promise<ImageIds>): Promise<ImageIds>;
}

type ImageIds = ReadonlyMap<string, string>;

/** The imports of a process take turns, so that none unpacks a layer that another is unpacking. */
let lastImport: Promise<unknown> = Promise.resolve();

export async function importImages(
  source: ImportSource,
  options: ImportOptions,
): Promise<ReadonlyMap<string, Image>> {
  const bytesMax = limitBytes();
  const result = lastImport.then(() => recordedImages(source) ?? imported(source, bytesMax, options));
  lastImport = result.catch(() => undefined);
  try {
    return await result;
  } catch (error) {
    options.signal?.throwIfAborted();
    if (!(error instanceof ArchiveError)) throw explainedStoreError(error);
    throw new BadInputError('bad-image', `cannot import ${source.name}: ${error.message}`);
  }
}

async function imported(
  source: ImportSource,
  bytesMax: number,
  options: ImportOptions,
): Promise<ReadonlyMap<string, Image>> {
  options.signal?.throwIfAborted();
  removeAbandoned('staging');
  const staging = new Staging();
  try {
    staging.checkExecutable();
    const ids = await source.read(staging, async (members) => {
      const images = archivedImages(members);
      for (const image of images.values())
        await storeImage(image, { ...options, members, staging, name: source.name });
      const named = [...images].map(([reference, { id }]) => [reference, id] as const);
      const pinned = [...pinnedIds(members)].filter(([, id]) => named.some(([, each]) => each === id));
      return new Map([...named, ...pinned]);
    });
    const images = new Map([...ids].map(([reference, id]) => [reference, storedImage(id)!]));
    writeRecord({ key: source.key, version: source.version, images: [...ids] }, staging);
    evict(bytesMax, staging);
    return images;
  } finally {
    staging.remove();
  }
}

interface Context extends ImportOptions {
  readonly name: string;
  readonly members: Members;
  readonly staging: Staging;
}

async function storeImage(image: ArchivedImage, context: Context): Promise<void> {
  const { name, members, staging, signal, onProgress } = context;
  lease([image.id, ...image.layers.map(({ diffId }) => diffId)]);
  if (storedImage(image.id) !== undefined) return;
  const layers: Layer[] = [];
  for (const { diffId, member } of image.layers) {
    let layer = storedLayer(diffId);
    if (layer === undefined) {
      onProgress?.(`importing ${name}: layer ${layers.length + 1} of ${image.layers.length}`);
      layer = await storeLayer({ diffId, file: requiredMember(members, member) }, staging, signal);
    }
    layers.push(layer);
  }
  staging.publish(pathOfDigest('indexes', image.id), indexText(image.config, layers));
}
