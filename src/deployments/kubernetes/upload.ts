/** Copies files into a pod of the node image. */
import { text } from 'node:stream/consumers';
import { FaultlineError } from '../../core/errors.ts';
import type { RunNamespace } from './namespace.ts';
import { AGENT_CONTAINER } from './own-pods.ts';

/** `head` ends the input, because an API server before version 1.30 cannot close it alone. */
const UNPACK = 'mkdir -p "$1" && head -c "$2" | tar -xzf - --no-same-owner -C "$1" && chmod -R a+rX "$1"';
/** The API server limits the size of a WebSocket message. */
const CHUNK_BYTES = 64 * 1024;

export interface Upload {
  /** A tar.gz file. */
  readonly archive: Buffer;
  /** The directory in the pod. */
  readonly directory: string;
}

export async function upload(
  namespace: RunNamespace,
  pod: string,
  { archive, directory }: Upload,
): Promise<void> {
  const command = ['sh', '-c', UNPACK, 'sh', directory, String(archive.length)];
  const { input, errors, ended } = await namespace.exec({
    pod,
    container: AGENT_CONTAINER,
    command,
    hasInput: true,
  });
  for (let at = 0; at < archive.length; at += CHUNK_BYTES)
    input.write(archive.subarray(at, at + CHUNK_BYTES));
  const [{ exitCode, how }, said] = await Promise.all([ended, text(errors)]);
  if (exitCode === 0) return;
  throw new FaultlineError('cannot-copy', `cannot copy files into the pod ${pod} (${how}): ${said.trim()}`);
}
