/** One program's `node:net`. */
import * as real from 'node:net';
import type { NodeHost } from '../host.ts';
import { legacyClass } from './legacy-class.ts';
import { ProgramNetwork } from './program-network.ts';
import { initializeServer, Server } from './server.ts';
import {
  type ConnectOptions,
  initializeSocket,
  normalizeArguments,
  Socket,
  type SocketOptions,
} from './socket.ts';

export type NetModule = ReturnType<typeof createNet>;

export function createNet(host: NodeHost) {
  const network = ProgramNetwork.of(host);
  const ProgramSocket = legacyClass('Socket', Socket, (socket, options?: SocketOptions) =>
    initializeSocket(socket, network, options),
  );
  const ProgramServer = legacyClass('Server', Server, (server, ...args: unknown[]) =>
    initializeServer(server, network, args),
  );
  const connect = (...args: unknown[]): Socket => {
    const normalized = normalizeArguments<ConnectOptions>(args);
    const [options] = normalized;
    const socket = new ProgramSocket(options);
    if (options.timeout) socket.setTimeout(options.timeout);
    return socket.connect(normalized);
  };
  // Every host has one address, so these two settings have no effect.
  const autoSelect = { isEnabled: true, timeoutMs: 250 };
  return {
    Socket: ProgramSocket,
    Stream: ProgramSocket,
    Server: ProgramServer,
    connect,
    createConnection: connect,
    createServer: (...args: unknown[]): Server => new ProgramServer(...args),
    isIP: real.isIP,
    isIPv4: real.isIPv4,
    isIPv6: real.isIPv6,
    BlockList: real.BlockList,
    SocketAddress: real.SocketAddress,
    _normalizeArgs: normalizeArguments,
    getDefaultAutoSelectFamily: (): boolean => autoSelect.isEnabled,
    setDefaultAutoSelectFamily: (isEnabled: boolean): void => {
      autoSelect.isEnabled = isEnabled;
    },
    getDefaultAutoSelectFamilyAttemptTimeout: (): number => autoSelect.timeoutMs,
    setDefaultAutoSelectFamilyAttemptTimeout: (timeoutMs: number): void => {
      autoSelect.timeoutMs = timeoutMs;
    },
  };
}
