/** Reads the files that `tls` names, and explains why a client and a port do not agree on TLS. */
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import { BadInputError, messageOf } from '../../core/errors.ts';
import { noteInput } from '../../input-files.ts';
import type { TlsDescription } from '../../target/client-description.ts';
import type { Address } from '../protocol.ts';
import { fillText, globalValue } from '../template.ts';

const HELLO_TIMEOUT_MS = 500;
/** A TLS 1.2 ClientHello with two cipher suites. Its line breaks make a plain server reject it at once. */
const CLIENT_HELLO = `160301002f0100002b0303${'0d0a'.repeat(16)}000004c02bc02f0100`;

/** Throws `BadInputError` if a file is missing or unusable. */
export async function tlsOptions(tls: true | TlsDescription): Promise<ConnectionOptions> {
  const given = tls === true ? {} : tls;
  const filled = (text: string): string => fillText(text, (name) => globalValue(name, {}));
  const [ca, cert, key] = (['ca', 'cert', 'key'] as const).map((field) => {
    const file = given[field];
    return file === undefined ? undefined : pemText(field, filled(file));
  });
  const { createSecureContext } = await import('node:tls');
  try {
    const secureContext = createSecureContext({ ca, cert, key: key ?? cert });
    return { secureContext, ...(given.serverName && { servername: filled(given.serverName) }) };
  } catch (error) {
    const message = `tls.cert and tls.key must be a certificate and its unencrypted key: ${messageOf(error)}`;
    throw new BadInputError('bad-description', message, error);
  }
}

function pemText(field: string, file: string): string {
  try {
    // The error of a missing file would quote the key.
    if (file.includes('-----BEGIN')) throw new Error('it holds the PEM text itself');
    const text = readFileSync(file, 'utf8');
    noteInput(file);
    if (!text.includes('-----BEGIN')) throw new Error(`${file} has another format`);
    return text;
  } catch (error) {
    throw new BadInputError('bad-description', `tls.${field} must name a PEM file: ${messageOf(error)}`);
  }
}

/** Undefined if the error is one of the network, which a fault may have caused. */
export function tlsProblem(
  { code = '', message }: NodeJS.ErrnoException,
  { port }: Address,
  isUntrusted: boolean,
): string | undefined {
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return `the server's certificate is for another name; set "tls.serverName" to that name (${message})`;
  if (isUntrusted) return `the server's certificate is not trusted (${message}); name its CA in "tls.ca"`;
  if (code !== 'EPROTO' && !code.startsWith('ERR_SSL_')) return undefined;
  // Node reports a failed write as EPROTO, so only OpenSSL's text has the reason.
  const reason = /SSL routines:[^:]*:([^:]+)/.exec(message)?.[1] ?? message;
  if (/wrong version number|packet length too long/.test(reason))
    return `port ${port} does not use TLS; remove "tls", or set "port"`;
  return `TLS failed (${reason}); if the server needs a client certificate, check "tls.cert" and "tls.key"`;
}

/** Whether the port responds to a ClientHello with a TLS record. This also works in the simulator. */
export function speaksTls({ host, port }: Address): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port }, () => socket.write(Buffer.from(CLIENT_HELLO, 'hex')));
    const finish = (isTls: boolean): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(isTls);
    };
    const timer = setTimeout(() => finish(false), HELLO_TIMEOUT_MS);
    socket.on('data', (bytes: Buffer) => finish(/^1[56]03/.test(bytes.toString('hex', 0, 2))));
    socket.on('error', () => finish(false)).on('close', () => finish(false));
  });
}
