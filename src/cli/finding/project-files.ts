/** Decides which of the files that a failure needs may leave the machine, and reads them. */

import { isUtf8 } from 'node:buffer';
import { existsSync, lstatSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import path from 'node:path';
import { execaSync } from 'execa';
import { BadInputError } from '../../core/errors.ts';
import { isWithin } from '../../store/contained-file.ts';
import { guarded } from '../../store/file-errors.ts';
import { ancestors, holdsResults } from '../../store/scenario-modules.ts';
import type { OmissionReason } from '../../views/finding.ts';
import { installationRoot, isSystemFile } from './installations.ts';
import { MANIFESTS } from './manifests.ts';

export const REPORT_FILE = 'FINDING.md';
const FILE_BYTES_MAX = 4 << 20;
const FILES_MAX = 10_000;
const ENVIRONMENT_FILE = /(\.env(rc)?|\/\.env\.[^/]*)$/;
const KEY_FILE = new RegExp(
  String.raw`/\.(ssh|aws|kube|gnupg|git)/|/\.docker/config\.json$|` +
    String.raw`\.(npmrc|netrc|pypirc|pgpass|git-credentials|key|p12|pfx|jks)$`,
);
const PRIVATE_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY/;

/** A file or directory that is needed as a whole, or as far as `selects` accepts its files. */
export interface Tree {
  readonly root: string;
  selects?(file: string): boolean;
}

/** All paths are absolute. Those that do not exist are skipped. */
export interface NeededFiles {
  readonly read: readonly string[];
  readonly trees: readonly Tree[];
  /** The files that the project declares to hold secrets or variables. */
  readonly withheld: ReadonlyMap<string, OmissionReason>;
}

export interface ProjectFile {
  /** Text, unless the user has included a binary file. */
  readonly content: string | Buffer;
  readonly isExecutable?: boolean;
}

export class ProjectFiles {
  readonly copied = new Map<string, ProjectFile>();
  readonly omitted = new Map<string, OmissionReason>();
  /** The contents of the environment files, whether or not they are copied. */
  readonly environments = new Map<string, string>();
  /** The directories of installed packages inside the project, which the reader installs again. */
  readonly installations = new Set<string>();
  readonly #project: string;
  readonly #withheld: NeededFiles['withheld'];

  /** `included` are the paths that the user has named. `project` must be a real path. */
  constructor(project: string, { read, trees, withheld }: NeededFiles, included: readonly string[]) {
    this.#project = project;
    this.#withheld = withheld;
    for (const file of included.flatMap((root) => this.#filesUnder(root)))
      this.#add(file, included.includes(file) ? ['data', 'environment'] : ['data']);
    for (const file of read) this.#add(file);
    const declared = trees.flatMap(({ root, selects = () => true }) =>
      this.#filesUnder(root).filter(selects),
    );
    const ignored = ignoredByGit(project, declared);
    for (const file of declared)
      if (!ignored.has(file)) this.#add(file);
      else if (!this.copied.has(file) && !this.omitted.has(file)) this.omitted.set(file, 'ignored');
    for (const file of [...this.copied.keys(), ...this.installations]) this.#addManifests(file);
  }

  #addManifests(file: string): void {
    const nearest = ancestors(file)
      .filter((dir) => isWithin(this.#project, dir))
      .find((dir) => MANIFESTS.some((name) => existsSync(path.join(dir, name))));
    if (nearest !== undefined) for (const name of MANIFESTS) this.#add(path.join(nearest, name));
  }

  #filesUnder(root: string): string[] {
    if (!existsSync(root) || path.basename(root) === '.git') return [];
    const obstacle = this.#obstacle(root);
    if (obstacle === undefined && !statSync(root).isDirectory()) return [root];
    if (installationRoot(path.join(root, 'file'), this.#project) !== undefined) return [];
    if (obstacle === undefined && !lstatSync(root).isSymbolicLink()) {
      const names = guarded({ verb: 'read', path: root }, () => readdirSync(root));
      return names.flatMap((name) => this.#filesUnder(path.join(root, name)));
    }
    this.omitted.set(root, obstacle ?? 'link');
    return [];
  }

  /** Why the path must not even be opened. */
  #obstacle(file: string): OmissionReason | undefined {
    if (!isWithin(this.#project, file)) return 'outside';
    const real = realpathSync(file);
    if (!isWithin(this.#project, real)) return 'link';
    const isOutput = (dir: string): boolean =>
      !isWithin(dir, this.#project) && (holdsResults(dir) || existsSync(path.join(dir, REPORT_FILE)));
    return [real, ...ancestors(real)].some(isOutput) ? 'results' : undefined;
  }

  #add(file: string, waived: readonly OmissionReason[] = []): void {
    if (this.copied.has(file) || !existsSync(file) || !statSync(file).isFile()) return;
    const installation = installationRoot(file, this.#project);
    if (installation !== undefined) {
      if (isWithin(this.#project, installation)) this.installations.add(installation);
      return;
    }
    const reason = this.#obstacle(file) ?? this.#copy(file, waived);
    if (reason === undefined) this.omitted.delete(file);
    else if (reason !== 'outside' || !isSystemFile(file)) this.omitted.set(file, reason);
    if (this.copied.size > FILES_MAX)
      throw new BadInputError(
        'bad-option',
        `the failure needs more than ${FILES_MAX} files, such as ${file}`,
      );
  }

  /** Returns why the file was not copied, if it was not. */
  #copy(file: string, waived: readonly OmissionReason[]): OmissionReason | undefined {
    // A link must not give a withheld file another name.
    const names = [file, realpathSync(file)];
    const is = (reason: OmissionReason, pattern: RegExp): boolean =>
      names.some((name) => this.#withheld.get(name) === reason || pattern.test(name));
    if (is('key', KEY_FILE)) return 'key';
    const { size, mode } = statSync(file);
    if (size > FILE_BYTES_MAX && !waived.includes('data')) return 'data';
    const bytes = guarded({ verb: 'read', path: file }, () => readFileSync(file));
    const text = isUtf8(bytes) && !bytes.includes(0) ? bytes.toString() : undefined;
    if (text === undefined && !waived.includes('data')) return 'data';
    if (is('environment', ENVIRONMENT_FILE)) {
      this.environments.set(file, text ?? '');
      if (!waived.includes('environment')) return 'environment';
    }
    if (PRIVATE_KEY.test(text ?? '')) return 'key';
    this.copied.set(file, { content: text ?? bytes, isExecutable: (mode & 0o100) !== 0 });
    return undefined;
  }
}

/** Empty outside a repository, or without git. */
function ignoredByGit(cwd: string, files: readonly string[]): Set<string> {
  if (files.length === 0) return new Set();
  const options = { cwd, input: files.join('\0'), reject: false } as const;
  return new Set(execaSync('git', ['check-ignore', '--stdin', '-z'], options).stdout?.split('\0'));
}
