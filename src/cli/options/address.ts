/** Parses a listen address: `9464` or `0.0.0.0:9464`. */
import { BadInputError } from '../../core/errors.ts';
import type { Address } from '../../env/real/dialler.ts';

const LOCALHOST = '127.0.0.1';
const PORT_MAX = 65_535;

/** The default host is loopback, and port 0 picks a free one. `option` names the flag for error messages. */
export function addressOf(text: string, option: string, portMin = 1): Address {
  const at = text.lastIndexOf(':');
  const host = at < 0 ? LOCALHOST : text.slice(0, at).replace(/^\[(.*)\]$/, '$1');
  const port = /^\d+$/.test(text.slice(at + 1)) ? Number(text.slice(at + 1)) : -1;
  if (host !== '' && port >= portMin && port <= PORT_MAX) return { host, port };
  const errorText = `${option} takes a port such as 9464, or an address such as 0.0.0.0:9464, not "${text}"`;
  throw new BadInputError('bad-option', errorText);
}
