/**
 * Connects to the container engine (Docker, or another implementation of its API), and explains its errors.
 */
import type { Duplex } from 'node:stream';
import type Docker from 'dockerode';
import { FaultlineError, messageOf } from '../../core/errors.ts';
import { currentContext } from './context.ts';

export type Engine = Docker;

/** An error response of the engine, as dockerode reports it. */
interface ApiError extends Error {
  readonly statusCode?: number;
  readonly json?: { readonly message?: string };
}

interface ConnectError extends NodeJS.ErrnoException {
  readonly address?: string;
  readonly port?: number;
}

/** Resolves to an engine that responds to a ping. Throws a `FaultlineError` with the code `no-engine`. */
export async function connectEngine(): Promise<Engine> {
  const context = currentContext();
  const { default: Dockerode } = await import('dockerode');
  try {
    const engine = new Dockerode(context?.options);
    await engine.ping();
    return engine;
  } catch (error) {
    throw new FaultlineError('no-engine', connectMessage(error as ConnectError, context?.name), error);
  }
}

/** Whether `connectEngine` failed because the engine's socket does not exist. */
export function isEngineMissing(error: unknown): boolean {
  return error instanceof FaultlineError && Object(error.cause).code === 'ENOENT';
}

function connectMessage(error: ConnectError, context: string | undefined): string {
  const { address = process.env.DOCKER_HOST || 'its configured address', port } = error;
  const endpoint = port === undefined ? address : `${address}:${port}`;
  const at = context === undefined ? endpoint : `${endpoint} (Docker context "${context}")`;
  switch (error.code) {
    case 'ENOENT':
      return `install Docker and start it, or set DOCKER_HOST: there is no container engine at ${at}`;
    case 'ECONNREFUSED':
      return `the container engine at ${at} is not running: start it, for example with "systemctl start docker"`;
    case 'EACCES':
      return `permission denied for the container engine at ${at}: join the group "docker", or run as root`;
    default:
      return `the container engine at ${at} does not respond: ${error.message}`;
  }
}

/**
 * Attaches to a container's stdin, stdout and stderr; resolves to the multiplexed stream.
 *
 * dockerode's `attach` repeats its options in a request body. Docker discards that body, but Podman forwards
 * every byte after the headers to the container's stdin. An empty `file` is the only way to make docker-modem
 * send `Content-Length: 0`; without it the request is chunked, and the final chunk reaches stdin instead.
 */
export function attachStreams(engine: Engine, containerId: string): Promise<Duplex> {
  const request = {
    method: 'POST',
    path: `/containers/${containerId}/attach?`,
    options: { stream: true, stdin: true, stdout: true, stderr: true },
    headers: { 'Content-Type': 'text/plain' },
    file: Buffer.alloc(0),
    hijack: true,
    isStream: true,
    statusCodes: { 404: 'no such container', 500: 'server error' },
  };
  return new Promise((resolve, reject) => {
    engine.modem.dial(request, (error, stream) => (error ? reject(error) : resolve(stream as Duplex)));
  });
}

export async function isPodman(engine: Engine): Promise<boolean> {
  const { Components = [] } = await engine.version();
  return Components.some(({ Name }) => Name === 'Podman Engine');
}

/** The HTTP status of an error response; undefined if there was no response. */
export function statusOf(error: unknown): number | undefined {
  return (error as ApiError).statusCode;
}

/** The engine's error message, on one line. */
export function reasonOf(error: unknown): string {
  return ((error as ApiError).json?.message ?? messageOf(error)).trim().replace(/\s*\n\s*/g, '; ');
}

/** Null if the image does not exist. */
export async function imageId(engine: Engine, image: string): Promise<string | null> {
  try {
    return (await engine.getImage(image).inspect()).Id;
  } catch (error) {
    if (statusOf(error) === 404) return null;
    throw error;
  }
}
