/** Puts images into the confined cluster's containerd, which can reach no registry. */
import { createHash } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { execa } from 'execa';
import tar from 'tar-stream';

/** The content of files by their paths, which have no leading slash. */
export type Files = ReadonlyMap<string, Buffer>;

export interface Addition {
  /** An image of the store. Without it, the files are the whole image. */
  readonly base?: string;
  readonly files: Files;
  /** Overrides fields of the base's configuration, such as `Entrypoint`. */
  readonly config?: object;
}

const OCI = 'application/vnd.oci.image';
const SCRATCH = {
  layers: [],
  image: {
    os: 'linux',
    architecture: process.arch === 'x64' ? 'amd64' : process.arch,
    rootfs: { diff_ids: [] },
  },
};

export function digestOf(content: Buffer | string): string {
  return createHash('sha256').update(content).digest('hex');
}

/** Equal files give an equal archive. Everybody may read and execute them. */
export function archiveOf(files: Files): Promise<Buffer> {
  const archive = tar.pack();
  const content = buffer(archive);
  for (const [name, bytes] of files) archive.entry({ name, mode: 0o755, mtime: new Date(0) }, bytes);
  archive.finalize();
  return content;
}

export class ImageStore {
  readonly #options: readonly string[];

  constructor(socket: string) {
    this.#options = ['--address', socket, '--namespace', 'k8s.io'];
  }

  /** Copies an image of the Docker engine, unless the store has it, and gives it this name. */
  async copy(source: string, name: string): Promise<void> {
    const { stdout: id } = await execa('docker', ['image', 'inspect', '--format={{.Id}}', source]);
    const byId = `local.invalid/docker:${id.replace('sha256:', '')}`;
    if ((await this.#digestOf(byId)) === undefined) {
      const importing = [...this.#options, 'images', 'import', '--index-name', byId, '-'];
      await execa('docker', ['save', id], { buffer: { stdout: false } }).pipe('ctr', importing);
    }
    if ((await this.#digestOf(name)) !== (await this.#digestOf(byId)))
      await this.#ctr(['images', 'tag', '--force', byId, name]);
  }

  /** Makes an image with one more layer than its base. Only that layer is transferred and unpacked. */
  async add(name: string, { base, files, config }: Addition): Promise<void> {
    const { layers, image } = base === undefined ? SCRATCH : await this.#read(base);
    const layout = new Map([['oci-layout', Buffer.from('{"imageLayoutVersion":"1.0.0"}')]]);
    const json = (value: object) => Buffer.from(JSON.stringify(value));
    const blob = (type: string, content: Buffer) => {
      const digest = digestOf(content);
      layout.set(`blobs/sha256/${digest}`, content);
      return { mediaType: `${OCI}.${type}`, digest: `sha256:${digest}`, size: content.length };
    };
    const layer = blob('layer.v1.tar', await archiveOf(files));
    const extended = {
      os: image.os,
      architecture: image.architecture,
      config: { ...image.config, ...config },
      rootfs: { type: 'layers', diff_ids: [...image.rootfs.diff_ids, layer.digest] },
    };
    const manifest = {
      schemaVersion: 2,
      mediaType: `${OCI}.manifest.v1+json`,
      config: blob('config.v1+json', json(extended)),
      layers: [...layers, layer],
    };
    const annotations = { 'io.containerd.image.name': name };
    const manifests = [{ ...blob('manifest.v1+json', json(manifest)), annotations }];
    layout.set('index.json', json({ schemaVersion: 2, manifests }));
    await this.#ctr(['images', 'import', '-'], await archiveOf(layout));
  }

  async #read(name: string) {
    const content = async (digest: string) => JSON.parse(await this.#ctr(['content', 'get', digest]));
    let manifest = await content((await this.#digestOf(name))!);
    while (manifest.manifests !== undefined) manifest = await content(manifest.manifests[0].digest);
    return { layers: manifest.layers, image: await content(manifest.config.digest) };
  }

  async #digestOf(name: string): Promise<string | undefined> {
    return /\ssha256:\w+/.exec(await this.#ctr(['images', 'list', `name==${name}`]))?.[0].trim();
  }

  async #ctr(args: readonly string[], input: Buffer | string = ''): Promise<string> {
    return (await execa('ctr', [...this.#options, ...args], { input })).stdout;
  }
}
