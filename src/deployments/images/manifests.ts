/** Finds the images of an archive, from Docker's `manifest.json` or an OCI layout's `index.json`. */
import { hash } from 'node:crypto';
import * as fs from 'node:fs';
import * as v from 'valibot';
import type { ImageConfig } from './image.ts';
import { DIGEST } from './layout.ts';
import type { Members } from './members.ts';
import { HOST_PLATFORM, platformName, platformProblem } from './platform.ts';
import { familiarReference, normalizedReference } from './reference.ts';
import { ArchiveError } from './tar.ts';

export interface ArchivedLayer {
  /** The digest of its uncompressed tar. */
  readonly diffId: string;
  readonly member: string;
}

export interface ArchivedImage {
  readonly id: string;
  readonly config: ImageConfig;
  readonly layers: readonly ArchivedLayer[];
}

/** Of an image for another platform, only the platform is read. */
type Variant = { readonly platform: string } & (ArchivedImage | { readonly id?: undefined });

/** The variants of each reference. */
type Listing = Map<string, Variant[]>;

const JSON_BYTES_MAX = 16 * 2 ** 20;
const NESTING_MAX = 8;
/** The platform that BuildKit gives to attestations. */
const NO_PLATFORM = 'unknown/unknown';
const IMAGE_CONFIG_TYPE = /\.image\.(config\.)?v1\+json$/;
/** A member that is named by the digest of its content. */
const ADDRESSED = /(?:^|[/:])([0-9a-f]{64})(?:\.json)?$/;

const Digest = v.pipe(v.string(), v.regex(DIGEST));
const Words = v.nullish(v.array(v.string()));
const Keys = v.nullish(v.record(v.string(), v.unknown()));
const PLATFORM_FIELDS = { os: v.optional(v.string()), architecture: v.optional(v.string()) } as const;
const Descriptor = v.object({
  digest: Digest,
  mediaType: v.optional(v.string()),
  platform: v.nullish(v.object(PLATFORM_FIELDS)),
  annotations: v.nullish(v.record(v.string(), v.string())),
});
const IndexOrManifest = v.object({
  manifests: v.nullish(v.array(Descriptor)),
  config: v.optional(Descriptor),
  layers: v.nullish(v.array(Descriptor)),
});
const DockerManifest = v.array(v.object({ Config: v.string(), RepoTags: Words, Layers: Words }));
const Config = v.object({
  ...PLATFORM_FIELDS,
  config: v.nullish(
    v.looseObject({
      Entrypoint: Words,
      Cmd: Words,
      Env: Words,
      Shell: Words,
      Volumes: Keys,
      ExposedPorts: Keys,
      Healthcheck: v.nullish(v.looseObject({ Test: Words })),
    }),
  ),
  rootfs: v.object({ diff_ids: v.nullish(v.array(Digest)) }),
});

/** The keys are normalized references. An image without a name has its id as its key. */
export function archivedImages(members: Members): ReadonlyMap<string, ArchivedImage> {
  const [hasManifest, hasIndex] = ['manifest.json', 'index.json'].map((name) => members(name) !== undefined);
  if (!hasManifest && !hasIndex) {
    const advice = 'it must be an OCI layout, or come from "docker save"';
    throw new ArchiveError(`the archive has neither manifest.json nor index.json: ${advice}`);
  }
  let listing: Listing = hasManifest ? dockerListing(members) : new Map();
  // Docker writes both files, but lists only one platform of an image in its own.
  const isUsable = listing.size > 0 && [...listing.values()].every((variants) => variants.some(suitsHost));
  if (hasIndex && !isUsable) listing = new Map([...listing, ...ociListing(members)]);
  if (listing.size === 0) throw new ArchiveError('the archive contains no image');
  const named = [...listing].filter(([key, variants]) => !DIGEST.test(key) || variants.some(suitsHost));
  // Images without a name may be the platforms of one image.
  if (named.length === 0) throw wrongPlatform('the image', [...listing.values()].flat());
  return new Map(
    named.map(([key, variants]) => {
      const image = variants.find(suitsHost);
      if (image === undefined) throw wrongPlatform(`the image ${familiarReference(key)}`, variants);
      return [DIGEST.test(key) ? image.id : key, image];
    }),
  );
}

/** The id of the image to which each index and manifest leads, by the digest with which it can be pinned. */
export function pinnedIds(members: Members): Map<string, string> {
  const ids = new Map<string, string>();
  const visit = (member: string): void => {
    for (const descriptor of readJson(members, member, IndexOrManifest).value.manifests ?? []) {
      const image = variantsOf(members, descriptor, 1).find(suitsHost);
      if (image === undefined) continue;
      ids.set(descriptor.digest, image.id);
      visit(blobName(descriptor));
    }
  };
  try {
    visit('index.json');
  } catch (error) {
    // An archive with a usable manifest.json needs no index.
    if (!(error instanceof ArchiveError)) throw error;
  }
  return ids;
}

function suitsHost(variant: Variant): variant is Variant & ArchivedImage {
  return variant.platform === HOST_PLATFORM;
}

function wrongPlatform(subject: string, variants: readonly Variant[]): ArchiveError {
  return new ArchiveError(platformProblem(subject, [...new Set(variants.map(({ platform }) => platform))]));
}

function add(listing: Listing, reference: string, variants: readonly Variant[]): void {
  const key = normalizedReference(reference);
  if (variants.length > 0) listing.set(key, [...(listing.get(key) ?? []), ...variants]);
}

function dockerListing(members: Members): Listing {
  const listing: Listing = new Map();
  for (const { Config, RepoTags, Layers } of readJson(members, 'manifest.json', DockerManifest).value) {
    const variant = variantOf(members, Config, Layers ?? []);
    for (const reference of RepoTags?.length ? RepoTags : [variant.id]) add(listing, reference, [variant]);
  }
  return listing;
}

function ociListing(members: Members): Listing {
  const listing: Listing = new Map();
  for (const descriptor of readJson(members, 'index.json', IndexOrManifest).value.manifests ?? []) {
    const { annotations, digest } = descriptor;
    const name =
      annotations?.['io.containerd.image.name'] ?? annotations?.['org.opencontainers.image.ref.name'];
    add(listing, name ?? digest, variantsOf(members, descriptor, 0));
  }
  return listing;
}

function variantsOf(
  members: Members,
  descriptor: v.InferOutput<typeof Descriptor>,
  depth: number,
): Variant[] {
  if (depth > NESTING_MAX) throw new ArchiveError('the indexes of the archive are nested too deeply');
  const platform = descriptor.platform ? platformName(descriptor.platform) : HOST_PLATFORM;
  if (platform === NO_PLATFORM) return [];
  const member = blobName(descriptor);
  // An index lists every platform, but an engine saves only those that it has pulled.
  if (depth > 0 && members(member) === undefined) return [];
  if (platform !== HOST_PLATFORM) return [{ platform }];
  const { manifests, config, layers } = readJson(members, member, IndexOrManifest).value;
  if (config === undefined) return (manifests ?? []).flatMap((each) => variantsOf(members, each, depth + 1));
  // Signatures, charts and other artifacts have manifests too.
  if (config.mediaType !== undefined && !IMAGE_CONFIG_TYPE.test(config.mediaType)) return [];
  const variant = variantOf(members, blobName(config), (layers ?? []).map(blobName));
  return variant.platform === NO_PLATFORM ? [] : [variant];
}

function blobName({ digest }: { readonly digest: string }): string {
  return `blobs/${digest.replace(':', '/')}`;
}

function variantOf(
  members: Members,
  configName: string,
  layerNames: readonly string[],
): Variant & ArchivedImage {
  const { value, digest: id } = readJson(members, configName, Config);
  const diffIds = value.rootfs.diff_ids ?? [];
  if (diffIds.length !== layerNames.length)
    throw new ArchiveError(`${configName} and its manifest differ in their number of layers`);
  const layers = diffIds.map((diffId, index) => ({ diffId, member: layerNames[index]! }));
  return { platform: platformName(value), id, config: (value.config ?? {}) as ImageConfig, layers };
}

export function requiredMember(members: Members, name: string): string {
  const file = members(name);
  if (file === undefined) throw new ArchiveError(`the archive is incomplete: it lacks ${name}`);
  return file;
}

function readJson<Schema extends v.GenericSchema>(
  members: Members,
  name: string,
  schema: Schema,
): { readonly value: v.InferOutput<Schema>; readonly digest: string } {
  const file = requiredMember(members, name);
  if (fs.statSync(file).size > JSON_BYTES_MAX) throw new ArchiveError(`${name} is too large for a manifest`);
  const content = fs.readFileSync(file);
  const actual = hash('sha256', content);
  if ((ADDRESSED.exec(name)?.[1] ?? actual) !== actual)
    throw new ArchiveError(`${name} is corrupt: its content does not match its digest`);
  let json: unknown;
  try {
    json = JSON.parse(content.toString());
  } catch {
    throw new ArchiveError(`${name} is not valid JSON`);
  }
  const { success, output, issues } = v.safeParse(schema, json);
  if (success) return { value: output, digest: `sha256:${actual}` };
  throw new ArchiveError(`${name} is malformed at ${v.getDotPath(issues[0]) ?? 'its top level'}`);
}
