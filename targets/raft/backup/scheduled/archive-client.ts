/** Lists and opens the scheduled backups of a running node. A backup's name is NODE/FILE. */
import { BadInputError, type Env, type NodeId, scopedEnv, type Timer } from '../../../../src/index.ts';
import { choiceArgument } from '../../../shared/commands.ts';
import { Caller } from '../../caller.ts';
import type { Message } from '../../messages.ts';
import { type BackupOpener, inBackup, type OpenedBackup } from '../operator.ts';
import { filesUpTo, isBackupFile } from './archive.ts';
import { chainsIn, readArchiveResponse, SCRUBBING, writeArchiveRequest } from './archive-messages.ts';

const TIMEOUT_MS = 10_000;
const POLL_MS = 20;

export interface ListedBackup {
  readonly name: string;
  readonly kind: 'full' | 'incremental' | 'damaged';
  readonly bytes: number;
  readonly group?: string;
  readonly index?: number;
  readonly timeMs?: number;
  /** Why a damaged backup cannot be restored. */
  readonly reason?: string;
}

/** Its callbacks throw `BadInputError` if the node or the backup is unavailable. */
export class ArchiveClient {
  readonly #env: Env<Message>;
  #caller: Caller | null = null;
  #timer: Timer | null = null;
  #lane = 0;

  constructor(env: Env<Message>) {
    this.#env = env;
  }

  /** Oldest first. The node checks every file before it responds. */
  list(node: NodeId, done: (backups: ListedBackup[]) => void): void {
    this.#request({ node, file: '', offset: 0 }, (content) => {
      const stored = chainsIn(content).flatMap(({ backups }) => backups);
      done(
        stored.map(({ file, bytes, extent, damage }) => {
          const kind = damage !== null ? 'damaged' : extent?.since === 0 ? 'full' : 'incremental';
          const covers = extent && { group: extent.group, index: extent.index, timeMs: extent.timeMs };
          return {
            name: `${node}/${file}`,
            kind,
            bytes,
            ...covers,
            ...(damage && { reason: damage.reason }),
          };
        }),
      );
    });
  }

  /** Reads the backup, and those that it builds on, into the opener. */
  open(name: string, opener: BackupOpener, done: (opened: OpenedBackup) => void): void {
    const [, owner, last = ''] = /^(.+)\/(.+)$/.exec(name) ?? [];
    if (!isBackupFile(last)) {
      const message = `${JSON.stringify(name)} is neither @FILE nor a name that "backups" lists`;
      throw new BadInputError('bad-argument', message);
    }
    const node = choiceArgument('node', owner, this.#env.nodes);
    const files = filesUpTo(last);
    const read = (at: number, offset: number): void =>
      this.#request({ node, file: files[at]!, offset }, (piece) => {
        const current = `${node}/${files[at]}`;
        if (piece.length > 0) {
          inBackup(current, () => opener.push(piece));
          read(at, offset + piece.length);
          return;
        }
        const opened = inBackup(current, () => opener.end());
        if (at + 1 < files.length) read(at + 1, 0);
        else done(opened);
      });
    read(0, 0);
  }

  #request(
    { node, file, offset }: { node: NodeId; file: string; offset: number },
    done: (content: Uint8Array) => void,
  ): void {
    this.close();
    // No other node has these files, so the caller must not fail over.
    const env = scopedEnv(this.#env, { files: '', wrap: (message: Message) => message });
    this.#caller = new Caller({ ...env, id: `${env.id}.archive`, nodes: [node] }, node, ++this.#lane);
    this.#timer = env.after(TIMEOUT_MS, () => {
      throw new BadInputError('backup-unavailable', `${node} did not respond within ${TIMEOUT_MS / 1000} s`);
    });
    this.#caller.admin('archive', writeArchiveRequest(file, offset), (response) => {
      this.close();
      const { error, content } = readArchiveResponse(response!);
      if (error === '') done(content);
      else if (error === SCRUBBING)
        this.#timer = env.after(POLL_MS, () => this.#request({ node, file, offset: 1 }, done));
      else if (error === 'ENOENT') throw new BadInputError('backup-unavailable', `${node} has no ${file}`);
      else throw new BadInputError('backup-unavailable', `${node} cannot read its backups (${error})`);
    });
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.kind === 'reply') this.#caller?.onReply(from, message);
  }

  close(): void {
    this.#caller?.cancel();
    this.#timer?.cancel();
  }
}
