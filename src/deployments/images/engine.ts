/** Imports an image from the container engine, through the archive that `docker save` would write. */
import { hash } from 'node:crypto';
import { addAbortSignal, type Readable } from 'node:stream';
import { BadInputError, FaultlineError, messageOf } from '../../core/errors.ts';
import { connectEngine, reasonOf, statusOf } from '../docker/engine.ts';
import type { Image } from './image.ts';
import { type ImportOptions, type ImportSource, importImages } from './import.ts';
import { stagedMembers } from './members.ts';
import { HOST_PLATFORM, platformName, platformProblem } from './platform.ts';
import { normalizedReference } from './reference.ts';
import { storedImage } from './store.ts';

/** The characters of a reference. It becomes part of a URL, in which others would have a meaning. */
const REFERENCE = /^(?!.*\/\.)[\w[][\w.:/@[\]-]*$/;

/** Undefined if the engine has no such image. It pulls nothing. */
export async function importFromEngine(
  reference: string,
  options: ImportOptions = {},
): Promise<Image | undefined> {
  const { signal, onProgress } = options;
  signal?.throwIfAborted();
  if (!REFERENCE.test(reference))
    throw new BadInputError('bad-image', `"${reference}" is not a valid image reference`);
  const engine = await connectEngine().catch((error: unknown) => {
    throw new BadInputError('no-engine', messageOf(error), error);
  });
  const fail = (error: unknown): never => {
    const message = `the container engine cannot provide the image ${reference}: ${reasonOf(error)}`;
    throw new (statusOf(error) === 400 ? BadInputError : FaultlineError)('no-image', message, error);
  };
  const inspected = await engine
    .getImage(reference)
    .inspect()
    .catch((error: unknown) => (statusOf(error) === 404 ? undefined : fail(error)));
  if (inspected === undefined) return undefined;
  const { Id: engineId, Os: os, Architecture: architecture } = inspected;
  const platform = platformName({ os, architecture });
  if (platform !== HOST_PLATFORM)
    throw new BadInputError('bad-image', platformProblem(`the image ${reference}`, [platform]));
  const key = normalizedReference(reference);
  const source: ImportSource = {
    name: reference,
    key,
    // With containerd's image store, the engine's id also covers attestations, which each build renews.
    version: hash('sha256', JSON.stringify([inspected.Created, inspected.Config, inspected.RootFS])),
    async read(staging, storeAll) {
      if (storedImage(engineId) !== undefined) return new Map([[key, engineId]]);
      onProgress?.(`reading ${reference} from the container engine`);
      // The reference may name another image by now.
      const stream = (await engine.getImage(engineId).get().catch(fail)) as Readable;
      if (signal !== undefined) addAbortSignal(signal, stream);
      const [id] = (await storeAll(await stagedMembers(stream, staging, signal))).values();
      return new Map([[key, id!]]);
    },
  };
  return (await importImages(source, options)).get(key);
}
