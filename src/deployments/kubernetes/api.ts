/**
 * Requests to the API server of one context. The official client authenticates them and runs commands in
 * pods. Objects travel as plain JSON, because the client's typed models drop the fields that they do not
 * know, and a user's manifest must reach the cluster unchanged.
 */
import * as http from 'node:http';
import * as https from 'node:https';
import { PassThrough, type Readable, type Writable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { BadInputError, FaultlineError, messageOf } from '../../core/errors.ts';
import { type Client, loadClient } from './kubeconfig.ts';

const RESPONSE_MS_MAX = 30_000;
/** How often a read is tried, in case the API server restarts or sheds load. */
const READ_ATTEMPTS = 3;
const RETRY_MS = 500;
/** How long a request is repeated while the API server sheds load. It is less than `RESPONSE_MS_MAX`. */
const THROTTLED_MS_MAX = 20_000;

export const STATUS = {
  unauthorized: 401,
  forbidden: 403,
  notFound: 404,
  conflict: 409,
  tooMany: 429,
} as const;

/** The API server has rejected a request. */
export class ApiError extends FaultlineError {
  readonly status: number;

  constructor(status: number, message: string) {
    super('kubernetes-failed', message);
    this.status = status;
  }
}

export function hasStatus(error: unknown, ...statuses: readonly number[]): error is ApiError {
  return error instanceof ApiError && statuses.includes(error.status);
}

/** A command that runs in a container. Closing the connection does not kill it. */
export interface PodProcess {
  readonly input: Writable;
  readonly output: Readable;
  readonly errors: Readable;
  readonly ended: Promise<ProcessEnd>;
  disconnect(): void;
}

export interface ProcessEnd {
  /** Null if the command could not be started, or the connection ended first. */
  readonly exitCode: number | null;
  /** For messages, such as `exit code 1`. */
  readonly how: string;
}

export interface ExecRequest {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
  readonly command: readonly string[];
  /** Without it, the command's standard input is empty. */
  readonly hasInput?: boolean;
}

interface Request {
  readonly method: 'GET' | 'POST' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly body?: object | undefined;
  readonly signal?: AbortSignal | undefined;
}

export class KubeApi {
  readonly context: string;
  readonly #client: Client;
  readonly #server: string;
  /** How far the API server's clock is ahead of ours, by its latest response. */
  #clockOffsetMs = 0;
  #authenticating: Promise<https.RequestOptions> | undefined;

  private constructor(context: string, client: Client) {
    this.context = context;
    this.#client = client;
    this.#server = client.config.getCurrentCluster()!.server.replace(/\/$/, '');
  }

  /** Contacts no host yet. Throws `BadInputError`. */
  static async of(context: string): Promise<KubeApi> {
    return new KubeApi(context, await loadClient(context));
  }

  /** The API server's time, to within a second or two. */
  get serverNowMs(): number {
    return Date.now() + this.#clockOffsetMs;
  }

  async get<T>(path: string): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.#json({ method: 'GET', path });
      } catch (error) {
        const isFinal = error instanceof ApiError && error.status < 500 && error.status !== STATUS.tooMany;
        if (isFinal || error instanceof BadInputError || attempt === READ_ATTEMPTS) throw error;
        await sleep(RETRY_MS * attempt);
      }
    }
  }

  /** Resolves to undefined if the object does not exist. */
  find<T>(path: string): Promise<T | undefined> {
    return this.get<T>(path).catch(ignoreMissing);
  }

  create<T>(path: string, body: object): Promise<T> {
    return this.#json({ method: 'POST', path, body });
  }

  /** Applies a JSON merge patch. */
  patch<T>(path: string, body: object): Promise<T> {
    return this.#json({ method: 'PATCH', path, body });
  }

  /** Resolves to undefined if the object does not exist. */
  delete<T>(path: string, options?: object): Promise<T | undefined> {
    return this.#json<T>({ method: 'DELETE', path, body: options }).catch(ignoreMissing);
  }

  /** The body of a response that may never end, such as a watch or a log. */
  stream(path: string, signal: AbortSignal): Promise<Readable> {
    return this.#send({ method: 'GET', path, signal });
  }

  async exec({ namespace, pod, container, command, hasInput = false }: ExecRequest): Promise<PodProcess> {
    const { library, config } = this.#client;
    const [input, output, errors] = [new PassThrough(), new PassThrough(), new PassThrough()];
    let end: ProcessEnd = { exitCode: null, how: 'the connection to the API server was lost' };
    const streams = [output, errors, hasInput ? input : null] as const;
    const socket = await new library.Exec(config)
      .exec(namespace, pod, container, [...command], ...streams, false, (status) => {
        end = endOf(status);
      })
      .catch((error: unknown) => {
        // The WebSocket library rejects with an event, which is not an `Error`.
        const reason = (error as { message?: string }).message ?? messageOf(error);
        const status = Number(/server response: (\d+)/.exec(reason)?.[1] ?? 0);
        throw new ApiError(status, `cannot run a command in the pod ${pod}: ${reason}`);
      });
    const ended = new Promise<ProcessEnd>((resolve) => {
      socket.once('close', () => {
        for (const stream of [output, errors]) if (!stream.writableEnded) stream.end();
        resolve(end);
      });
    });
    return { input, output, errors, ended, disconnect: () => socket.terminate() };
  }

  async #json<T>(request: Request): Promise<T> {
    const response = await this.#send({ ...request, signal: AbortSignal.timeout(RESPONSE_MS_MAX) });
    try {
      return JSON.parse(await text(response)) as T;
    } catch (error) {
      throw this.#unreachable(error);
    }
  }

  /** A request that gets 429 has had no effect, so one of any method can be repeated. */
  async #send(request: Request): Promise<http.IncomingMessage> {
    const endMs = performance.now() + THROTTLED_MS_MAX;
    for (;;) {
      const response = await this.#sendOnce(request);
      const { statusCode = 0, headers } = response;
      if (statusCode >= 200 && statusCode < 300) return response;
      const rejection = rejectionIn(await text(response).catch(() => ''), statusCode);
      // A disruption budget also refuses with 429, but without this header.
      const waitMs = Math.max(RETRY_MS, 1000 * Number(headers['retry-after'] ?? Infinity));
      const isRepeated = statusCode === STATUS.tooMany && performance.now() + waitMs < endMs;
      if (!isRepeated) throw new ApiError(statusCode, rejection);
      await sleep(waitMs, undefined, { signal: request.signal }).catch((error: unknown) => {
        throw this.#unreachable(error);
      });
    }
  }

  /** Concurrent requests share one result, because the client would start a credential plug-in for each. */
  #credentials(): Promise<https.RequestOptions> {
    const options: https.RequestOptions = {};
    this.#authenticating ??= this.#client.config
      .applyToHTTPSOptions(options)
      .then(() => options)
      .finally(() => {
        this.#authenticating = undefined;
      });
    return this.#authenticating;
  }

  async #sendOnce({ method, path, body, signal }: Request): Promise<http.IncomingMessage> {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const content = body === undefined ? '' : JSON.stringify(body);
    const credentials = await this.#credentials().catch((error: unknown) => {
      const message = `the credentials of the context "${this.context}" cannot be used: ${messageOf(error)}`;
      throw new BadInputError('bad-kubeconfig', message, error);
    });
    const headers = {
      ...credentials.headers,
      'Content-Type': type,
      'Content-Length': Buffer.byteLength(content),
    };
    const options: https.RequestOptions = { ...credentials, method, headers, signal };
    const transport = this.#server.startsWith('https:') ? https : http;
    const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
      transport.request(`${this.#server}${path}`, options, resolve).on('error', reject).end(content);
    }).catch((error: unknown) => {
      throw this.#unreachable(error);
    });
    this.#clockOffsetMs = Date.parse(response.headers.date ?? '') - Date.now() || 0;
    return response;
  }

  #unreachable(error: unknown): FaultlineError {
    const isLate = error instanceof Error && error.name === 'AbortError';
    const reason = isLate ? `no response within ${RESPONSE_MS_MAX / 1000} s` : messageOf(error);
    const message = `the API server of the context "${this.context}" (${this.#server}) cannot be reached: ${reason}`;
    return new FaultlineError('no-kubernetes', message, error);
  }
}

function ignoreMissing(error: unknown): undefined {
  if (hasStatus(error, STATUS.notFound)) return undefined;
  throw error;
}

function rejectionIn(body: string, status: number): string {
  try {
    const { message } = JSON.parse(body) as { message?: unknown };
    if (typeof message === 'string') return message;
  } catch {
    // A proxy in front of the API server has answered.
  }
  return `the API server answered with status ${status}`;
}

interface ExecStatus {
  readonly status?: string;
  readonly message?: string;
  readonly details?: { readonly causes?: readonly { readonly reason?: string; readonly message?: string }[] };
}

function endOf({ status, message = 'no reason given', details }: ExecStatus): ProcessEnd {
  const code =
    status === 'Success' ? 0 : details?.causes?.find(({ reason }) => reason === 'ExitCode')?.message;
  return code === undefined
    ? { exitCode: null, how: message }
    : { exitCode: Number(code), how: `exit code ${code}` };
}
