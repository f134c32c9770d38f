/**
 * Maps a URL to a reply: a page as HTML or JSON, a file of a run, or a run as an archive. Files of a run are
 * untrusted, so browsers get them in a sandbox, where a report can run its own script but reach nothing else.
 */
import { createReadStream, statSync } from 'node:fs';
import path from 'node:path';
import type { Readable } from 'node:stream';
import type { MaybePromise } from '../core/maybe-promise.ts';
import { SUITES_DIR } from '../core/runs-layout.ts';
import { isMissing } from '../store/file-errors.ts';
import type { PageLocation, SitePage } from '../views/site.ts';
import { archiveOf } from './archive.ts';
import { fileIn } from './run-files.ts';
import type { Site } from './site.ts';
import { publishedFile } from './suite-directories.ts';

/** Raised when a change could break a reader of the JSON. */
export const SITE_VERSION = 1;

export interface Reply {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | number>>;
  readonly body: string | Readable;
}

export type Render = (page: SitePage, location: PageLocation) => MaybePromise<string>;

const PAGE = /\.(html|json)$/;
const ARCHIVE = '.zip';
const SANDBOX = 'sandbox allow-scripts allow-popups allow-downloads';
const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.json': 'application/json; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.zip': 'application/zip',
};
const TEXT = 'text/plain; charset=utf-8';

export class Router {
  readonly #site: Site;
  readonly #render: Render;

  constructor(site: Site, render: Render) {
    this.#site = site;
    this.#render = render;
  }

  async reply(address: string): Promise<Reply> {
    // Concatenated, because with a base URL a path that starts with two slashes would name another host.
    const { pathname, searchParams } = new URL(`http://localhost${address}`);
    const parts = partsOf(pathname);
    if (parts === null) return this.error({ status: 400, parts: [], message: 'Malformed URL.' });
    // A run may be deleted while its page is being rendered.
    const reply = await this.#find(parts, searchParams).catch((thrown) => {
      if (isMissing(thrown)) return null;
      throw thrown;
    });
    if (reply !== null) return reply;
    const message = 'There is no such page; the run may have been deleted.';
    return this.error({ status: 404, parts, message });
  }

  async #find(parts: readonly string[], query: URLSearchParams): Promise<Reply | null> {
    const last = parts.at(-1)!;
    const extension = PAGE.exec(last)?.[0];
    if (extension === undefined) return this.#storedFile(parts);
    const page = await this.#site.page([...parts.slice(0, -1), last.slice(0, -extension.length)], query);
    if (page === null) return this.#storedFile(parts);
    return this.#page(page, { parts, status: page.kind === 'trouble' ? 400 : 200 });
  }

  error({ status, parts, message }: { status: number; parts: readonly string[]; message: string }) {
    return this.#page({ kind: 'trouble', title: String(status), sentence: message }, { parts, status });
  }

  async #page(
    page: SitePage,
    { parts, status }: { parts: readonly string[]; status: number },
  ): Promise<Reply> {
    if (parts.at(-1)?.endsWith('.json')) {
      return { status, headers: { 'content-type': TYPES['.json']! }, body: jsonOf(page) };
    }
    const location = this.#site.locationOf(parts);
    return { status, headers: { 'content-type': TYPES['.html']! }, body: await this.#render(page, location) };
  }

  /** `runs/NAME.zip`, or a file of a run or of a suite run. */
  async #storedFile([top, name = '', ...file]: readonly string[]): Promise<Reply | null> {
    if (top === SUITES_DIR) {
      const suite = this.#site.suiteDirectory(name);
      const found = suite === undefined ? null : publishedFile(suite, file);
      return found === null ? null : fileReply(found);
    }
    if (top !== 'runs') return null;
    const isArchive = file.length === 0 && name.endsWith(ARCHIVE);
    const run = this.#site.run(isArchive ? name.slice(0, -ARCHIVE.length) : name);
    if (run === undefined) return null;
    const dir = this.#site.index.directoryOf(run);
    if (isArchive)
      return { status: 200, headers: { 'content-type': TYPES[ARCHIVE]! }, body: await archiveOf(dir) };
    const found = fileIn(dir, file);
    return found === null ? null : fileReply(found);
  }
}

/** The JSON form of a page (docs/reference/serve.md). */
export function jsonOf({ kind, ...page }: SitePage): string {
  const body = kind === 'trouble' ? { error: page } : page;
  return `${JSON.stringify({ version: SITE_VERSION, page: kind, ...body })}\n`;
}

/** A growing file is served up to its current size. */
function fileReply(file: string): Reply {
  const { size } = statSync(file);
  const type = TYPES[path.extname(file)] ?? TEXT;
  return {
    status: 200,
    headers: { 'content-type': type, 'content-length': size, 'content-security-policy': SANDBOX },
    body: size === 0 ? '' : createReadStream(file, { end: size - 1 }),
  };
}

/**
 * The decoded segments of a path, or null if one could escape its directory. The default is `index.html`.
 */
function partsOf(pathname: string): string[] | null {
  try {
    const parts = pathname.slice(1).split('/').map(decodeURIComponent);
    if (parts.at(-1) === '') parts.splice(-1, 1, 'index.html');
    return parts.every((part) => /^(?!\.)[^/\\\0]+$/.test(part)) ? parts : null;
  } catch (thrown) {
    if (thrown instanceof URIError) return null;
    throw thrown;
  }
}
