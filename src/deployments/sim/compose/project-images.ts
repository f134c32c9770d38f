/** Puts the images of a project into the store: from archives, or else from the engine. */
import { resolve } from 'node:path';
import { BadInputError, FaultlineError } from '../../../core/errors.ts';
import { ComposeFailure, runCompose } from '../../compose/cli.ts';
import { removeFailedSteps } from '../../compose/failed-builds.ts';
import { privateImages } from '../../compose/images.ts';
import { Sharing } from '../../compose/isolation/sharing.ts';
import { type ComposeModel, type ComposeService, unescaped } from '../../compose/model.ts';
import type { Stack } from '../../compose/stack.ts';
import { connectEngine } from '../../docker/engine.ts';
import { findImage, importArchive } from '../../images/archive.ts';
import { importFromEngine } from '../../images/engine.ts';
import type { Image } from '../../images/image.ts';
import { DIGEST } from '../../images/layout.ts';
import { withBuildLock } from './build-lock.ts';
import { startedServices } from './fields.ts';

export interface ImageSources {
  readonly stack: Stack;
  /** Relative to the project's directory. */
  readonly archives: readonly string[];
  /** The entries of the option `share`, which may allow a build to overwrite a tag. */
  readonly share: readonly string[];
  onPhase(doing: string): void;
}

/** By service. Throws `BadInputError`. */
export async function imagesOf(model: ComposeModel, sources: ImageSources): Promise<Map<string, Image>> {
  const archived = new Map<string, Image>();
  for (const file of sources.archives) {
    const found = await importArchive(resolve(sources.stack.directory, file), {
      onProgress: sources.onPhase,
    });
    for (const [reference, image] of found) archived.set(reference, image);
  }
  const images = new Map<string, Image>();
  const others: Record<string, ComposeService> = {};
  for (const [name, service] of startedServices(model)) {
    const image = findImage(archived, referenceOf(model, name));
    if (image === undefined) others[name] = service;
    else images.set(name, image);
  }
  if (Object.keys(others).length === 0) return images;
  try {
    const load = () => fromEngine({ ...model, services: others }, sources);
    return new Map([...images, ...(await withBuildLock(sources.stack.directory, load))]);
  } catch (error) {
    if (!(error instanceof FaultlineError) || error.code !== 'no-engine') throw error;
    const missing = [...new Set(Object.keys(others).map((name) => referenceOf(model, name)))].join(', ');
    const names = [...archived.keys()].filter((key) => !DIGEST.test(key));
    const aboutDigests = missing.includes('@')
      ? ` (only an engine with containerd's image store saves the digest of a pinned image)`
      : '';
    const advice =
      sources.archives.length === 0
        ? 'without an engine, name an archive from "docker save" with --set images=FILE'
        : `the archives have only ${names.join(', ') || 'images without a name'}`;
    throw new BadInputError(
      'no-image',
      `cannot get the images ${missing}: ${error.message}; ${advice}${aboutDigests}`,
      error,
    );
  }
}

/** Compose names a built image after the project and the service, unless the file has a name. */
function referenceOf({ name: project, services }: ComposeModel, service: string): string {
  return unescaped(services![service]!.image ?? `${project}-${service}`);
}

async function fromEngine(given: ComposeModel, sources: ImageSources): Promise<Map<string, Image>> {
  const { onPhase: onProgress, share } = sources;
  await connectEngine();
  const sharing = new Sharing(share.filter((each) => each.replace(/\.image$/, '') in given.services!));
  const { model, builds } = privateImages(given, sharing);
  sharing.finish();
  if (builds !== undefined) {
    onProgress('building the images');
    await compose('build the images ("docker compose build" shows the full log)', ['build'], builds, sources);
  }
  const images = new Map<string, Image>();
  for (const [name, { image, platform, pull_policy: policy }] of Object.entries(model.services!)) {
    const reference = unescaped(image!);
    // The tag of a built image is faultline's own, and means nothing to the user.
    const shown = image === given.services![name]!.image ? reference : `the image of ${name}`;
    const options = { onProgress: (text: string) => onProgress(text.replace(reference, shown)) };
    let found = await importFromEngine(reference, options);
    if (found === undefined && policy !== 'never') {
      onProgress(`pulling ${reference}`);
      const services = { [name]: { image: image!, ...(platform !== undefined && { platform }) } };
      await compose(`pull ${reference}`, ['pull'], { services }, sources);
      found = await importFromEngine(reference, options);
    }
    if (found === undefined)
      throw new BadInputError('no-image', `the image ${reference} of service "${name}" does not exist`);
    images.set(name, found);
  }
  return images;
}

/** Compose writes the project's name into a built image, so a fixed name keeps the image's id the same. */
async function compose(
  purpose: string,
  command: readonly string[],
  model: ComposeModel,
  { stack: { program, directory, environment } }: ImageSources,
): Promise<void> {
  const args = ['-p', 'faultline', '--project-directory', directory, '-f', '-', ...command];
  try {
    await runCompose(program, { args, input: JSON.stringify(model), environment });
  } catch (error) {
    if (!(error instanceof ComposeFailure)) throw error;
    await removeFailedSteps(await connectEngine(), error);
    throw new BadInputError('compose-failed', `Compose could not ${purpose}: ${error.message}`, error);
  }
}
