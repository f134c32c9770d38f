/**
 * Redirects this process's TCP connections to certain addresses into a tunnel. Client libraries need no
 * configuration, and can follow the addresses that servers advertise.
 *
 * The remote connect takes the place of the socket's DNS lookup, so the socket is `connecting` until the node
 * has accepted, and fails with the node's error. A forwarded port would accept first, and so turn a refused
 * connection, which is a definite failure, into a reset. Only then does the socket connect to a loopback
 * listener, which serves no other socket.
 */
import { once } from 'node:events';
import {
  type AddressInfo,
  createServer,
  type LookupFunction,
  Socket,
  type TcpNetConnectOpts,
} from 'node:net';
import { constants } from 'node:os';
import type { Address } from '../../../env/real/dialler.ts';
import type { Channel, Multiplexer } from './multiplexer.ts';

const LOOPBACK = '127.0.0.1';
/** How long an accepted connection may wait for one of our sockets to claim it. */
const CLAIM_MS_MAX = 10_000;

type Connect = (this: Socket, ...args: unknown[]) => Socket;

/** Which connections go into the tunnel, where the nodes' addresses change during a run. */
export interface Routes {
  covers(host: string): boolean;
  /** The address that the relay connects to, or undefined if the connection is refused. */
  destinationOf(to: Address): Address | undefined;
}

/** Concurrent runs cover different addresses. */
const redirects = new Set<Redirect>();
let isInstalled = false;

export class Redirect {
  readonly routes: Routes;
  readonly #tunnel: Multiplexer;
  readonly #server = createServer({ allowHalfOpen: true, noDelay: true, pauseOnConnect: true });
  /** The two ends of a loopback connection appear in either order. Both are keyed by its source. */
  readonly #accepted = new Map<string, Socket>();
  readonly #claims = new Map<string, Channel>();

  private constructor(tunnel: Multiplexer, routes: Routes) {
    this.routes = routes;
    this.#tunnel = tunnel;
    this.#server.on('connection', (socket) => this.#onAccepted(socket));
  }

  static async open(tunnel: Multiplexer, hosts: readonly string[] | Routes): Promise<Redirect> {
    const routes: Routes =
      'covers' in hosts ? hosts : { covers: (host) => hosts.includes(host), destinationOf: (to) => to };
    const redirect = new Redirect(tunnel, routes);
    await once(redirect.#server.listen({ host: LOOPBACK, port: 0, backlog: 4096 }), 'listening');
    install();
    redirects.add(redirect);
    return redirect;
  }

  close(): void {
    redirects.delete(this);
    this.#server.close();
    for (const socket of this.#accepted.values()) socket.destroy();
  }

  /** The options with which `socket` reaches `to`. */
  optionsFor(socket: Socket, to: Address): TcpNetConnectOpts {
    const lookup: LookupFunction = (_name, _options, done) => {
      const destination = this.routes.destinationOf(to);
      if (destination === undefined)
        return process.nextTick(done, connectError('ECONNREFUSED', to), LOOPBACK, 4);
      const channel = this.#tunnel.open(destination);
      const abandon = (): void => channel.reset();
      socket.once('close', abandon).prependOnceListener('connect', () => {
        socket.off('close', abandon);
        this.#claim(`${socket.localAddress}:${socket.localPort}`, channel);
        Object.defineProperties(socket, {
          remoteAddress: { value: to.host, configurable: true },
          remotePort: { value: to.port, configurable: true },
        });
      });
      void channel.opened.then((code) => done(code === null ? null : connectError(code, to), LOOPBACK, 4));
    };
    const { port } = this.#server.address() as AddressInfo;
    // Node looks up only names.
    return { host: `${to.host}.invalid`, port, lookup, family: 4, autoSelectFamily: false };
  }

  #claim(source: string, channel: Channel): void {
    const socket = this.#accepted.get(source);
    if (socket === undefined) this.#claims.set(source, channel);
    else channel.attach(socket.resume());
    this.#accepted.delete(source);
    setTimeout(() => {
      if (this.#claims.get(source) === channel && this.#claims.delete(source)) channel.reset();
    }, CLAIM_MS_MAX).unref();
  }

  #onAccepted(socket: Socket): void {
    const source = `${socket.remoteAddress}:${socket.remotePort}`;
    const channel = this.#claims.get(source);
    socket.on('error', () => {});
    if (channel !== undefined) {
      this.#claims.delete(source);
      channel.attach(socket.resume());
      return;
    }
    this.#accepted.set(source, socket);
    setTimeout(() => {
      if (this.#accepted.get(source) === socket && this.#accepted.delete(source)) socket.destroy();
    }, CLAIM_MS_MAX).unref();
  }
}

/** Every TCP client of Node ends up in this method, including TLS, HTTP and `fetch`. */
function install(): void {
  if (isInstalled) return;
  isInstalled = true;
  const connect = Socket.prototype.connect as Connect;
  (Socket.prototype as { connect: Connect }).connect = function (...args) {
    // `net.connect` passes its arguments as one array.
    const given: unknown[] = Array.isArray(args[0]) ? args[0] : args;
    const [first, second] = given;
    const options = (typeof first === 'object' ? first : { port: first, host: second }) as
      | (Partial<TcpNetConnectOpts> & { path?: string })
      | null;
    const [host, port] = [options?.host ?? '', Number(options?.port)];
    const redirect = [...redirects].findLast(({ routes }) => routes.covers(host));
    const isPort = Number.isInteger(port) && port > 0 && port < 2 ** 16;
    if (redirect === undefined || options?.path || !isPort) return connect.apply(this, args);
    const listeners = given.filter((each) => typeof each === 'function');
    return connect.call(this, { ...options, ...redirect.optionsFor(this, { host, port }) }, ...listeners);
  };
}

/** As Node reports a failed connect. */
function connectError(code: string, { host, port }: Address): NodeJS.ErrnoException {
  const errno = -(constants.errno[code as keyof typeof constants.errno] ?? 0);
  const error = new Error(`connect ${code} ${host}:${port}`);
  return Object.assign(error, { errno, code, syscall: 'connect', address: host, port });
}
