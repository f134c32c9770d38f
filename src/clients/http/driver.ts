/** HTTP over one keep-alive connection per client. It repeats only requests that the server has refused. */
import { connect } from 'node:net';
import type { HttpDescription } from '../../target/client-description.ts';
import type { Address, Driver, DriverHost } from '../protocol.ts';
import { Browser } from './browser.ts';
import { HttpConnection } from './connection.ts';
import { FixedCredential } from './fixed-credential.ts';
import { Login } from './login.ts';
import { loadScheme, Transport } from './transport.ts';

/** A readiness probe has no `host`, and does not log in. */
export async function httpDriver(description: HttpDescription, host?: DriverHost): Promise<Driver> {
  const scheme = await loadScheme(description);
  const open = (address: Address): Browser => new Browser(new Transport(address, scheme), description, host);
  const login = host && description.login !== undefined ? new Login(description, host, open) : undefined;
  const sender = login ?? new FixedCredential(description);
  const driver: Driver = {
    connect: async (address) => new HttpConnection(open(address), sender),
    setUp: probe,
  };
  if (login === undefined) return driver;
  return { ...driver, logIn: (address) => login.logIn(address), close: () => login.close() };
}

/** A Compose service without a health check may not be listening yet. */
function probe({ host, port }: Address): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port }, () => {
      socket.destroy();
      resolve();
    });
    socket.on('error', reject);
  });
}
