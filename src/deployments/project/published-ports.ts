/**
 * Probes the published TCP ports of a service. A port must do only what it has done earlier, because
 * Compose files often publish ports that are unused, such as that of a debugger.
 */
import type { PortQuery, PortState } from './sidecar/protocol.ts';

/** Other ports get no request unless the file says so, because HTTP may crash other servers. */
const HTTP_PORTS = [80, 3000, 8000, 8080];
/** A port that has never responded in HTTP gets no more requests than this. */
const REQUESTS_MAX = 3;
const SERVER_ERROR = 500;

type Observe = (queries: readonly PortQuery[]) => Promise<readonly PortState[]>;

/** The fields are named as in a Compose file. */
interface DeclaredPort {
  readonly target: number;
  readonly protocol?: string;
  readonly app_protocol?: string;
}

interface WatchedPort {
  readonly port: number;
  requestsLeft: number;
  hasListened: boolean;
  isLoopbackOnly?: boolean;
  /** The latest status that was not a server error. */
  goodStatus?: number;
}

export class PublishedPorts {
  readonly #ports: readonly WatchedPort[];
  readonly #observe: Observe;

  /** Without `maySendRequests`, a port only has to listen: a request could change what a workload counts. */
  constructor(published: readonly DeclaredPort[], observe: Observe, maySendRequests = true) {
    this.#observe = observe;
    this.#ports = published
      .filter(({ protocol = 'tcp' }) => protocol === 'tcp')
      .map(({ target: port, app_protocol: protocol }) => {
        const isHttp = protocol === undefined ? HTTP_PORTS.includes(port) : protocol === 'http';
        return { port, requestsLeft: isHttp && maySendRequests ? REQUESTS_MAX : 0, hasListened: false };
      });
  }

  /** Some port has listened, so a probe can fail. */
  get haveListened(): boolean {
    return this.#ports.some(({ hasListened }) => hasListened);
  }

  /** The ports that pass a probe just by listening. */
  get tcpOnly(): number[] {
    const ports = this.#ports.filter(
      ({ hasListened, goodStatus }) => hasListened && goodStatus === undefined,
    );
    return [...new Set(ports.map(({ port }) => port))];
  }

  /** The ports that the latest probe found open only on a loopback address. */
  get loopbackOnly(): number[] {
    return [...new Set(this.#ports.filter((each) => each.isLoopbackOnly).map(({ port }) => port))];
  }

  /** No port listens yet, or one has responded only with server errors. */
  get mayBeStarting(): boolean {
    const isFailing = this.#ports.some(
      (each) => each.requestsLeft === Infinity && each.goodStatus === undefined,
    );
    return isFailing || (this.#ports.length > 0 && !this.haveListened);
  }

  /** Resolves to the problem, as a predicate, or to undefined if every port works as it did before. */
  async probe(): Promise<string | undefined> {
    if (this.#ports.length === 0) return undefined;
    const queries = this.#ports.map(({ port, requestsLeft }) => ({ port, isHttp: requestsLeft > 0 }));
    const states = await this.#observe(queries);
    for (const [i, port] of this.#ports.entries()) record(port, states[i]!);
    return this.#ports.map((port, i) => problemOf(port, states[i]!)).find((each) => each !== undefined);
  }
}

function record(watched: WatchedPort, { isListening, isLoopbackOnly = false, status }: PortState): void {
  watched.isLoopbackOnly = isLoopbackOnly;
  if (!isListening) return;
  watched.hasListened = true;
  watched.requestsLeft = status === null ? watched.requestsLeft - 1 : Infinity;
  if (status !== null && status < SERVER_ERROR) watched.goodStatus = status;
}

function problemOf(
  { port, hasListened, goodStatus }: WatchedPort,
  { isListening, status }: PortState,
): string | undefined {
  if (!isListening) return hasListened ? `no longer listens on port ${port}` : undefined;
  if (goodStatus === undefined || status === goodStatus) return undefined;
  const request = `GET / on port ${port}`;
  const now =
    status === null ? `does not respond to ${request}` : `responds to ${request} with status ${status}`;
  return `${now}, although it responded with ${goodStatus} earlier`;
}
