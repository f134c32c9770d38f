/** The files that configure the machine. They are the same on every host. */

import { LOOPBACK } from '../../../sim/kernel/net/addresses.ts';
import { NAME_SERVER } from '../../../sim/kernel/net/name-server.ts';
import { USER_ID } from '../../../sim/kernel/task.ts';
import { mountTable } from './proc-mounts.ts';
import { lines } from './proc-nodes.ts';
import type { GuestProcess } from './process.ts';

const USER = 'faultline';
/** Every Debian system has these, and servers look them up even when they cannot switch to them. */
const SYSTEM_USERS = { daemon: 1, 'www-data': 33, nobody: 65_534 } as const;
const SYSTEM_GROUPS = { daemon: 1, adm: 4, 'www-data': 33, nogroup: 65_534 } as const;

const UTC_FILE = '/usr/share/zoneinfo/Etc/UTC';
/** A header and a body of the TZif format: no transitions, and one type, whose abbreviation has 4 bytes. */
const UTC_BLOCK = `TZif2${'\0'.repeat(34)}\x01\0\0\0\x04${'\0'.repeat(6)}UTC\0`;

/** Programs learn the name of the time zone from the target of a link. */
export const GENERATED_LINKS: ReadonlyMap<string, string> = new Map([['/etc/localtime', UTC_FILE]]);

type Generator = (process: GuestProcess) => string;

/** Null for a file that is hidden, because its content would differ between hosts. */
const FILES: Readonly<Record<string, Generator | null>> = {
  '/etc/passwd': () =>
    lines(
      'root:x:0:0::/root:/bin/sh',
      `${USER}:x:${USER_ID}:${USER_ID}::/tmp:/bin/sh`,
      ...Object.entries(SYSTEM_USERS).map(
        ([name, id]) => `${name}:x:${id}:${id}::/nonexistent:/usr/sbin/nologin`,
      ),
    ),
  '/etc/group': () =>
    lines(
      ...Object.entries({ root: 0, [USER]: USER_ID, ...SYSTEM_GROUPS }).map(
        ([name, id]) => `${name}:x:${id}:`,
      ),
    ),
  '/etc/nsswitch.conf': () => lines('passwd: files', 'group: files', 'hosts: files dns'),
  '/etc/resolv.conf': () => lines(`nameserver ${NAME_SERVER.address}`),
  '/etc/hostname': ({ machine }) => lines(machine.name),
  '/etc/hosts': ({ machine }) => lines(`${LOOPBACK} localhost`, `${machine.stack.address} ${machine.name}`),
  [UTC_FILE]: () => `${UTC_BLOCK}${UTC_BLOCK}\nUTC0\n`,
  '/etc/timezone': () => lines('Etc/UTC'),
  '/etc/machine-id': null,
  '/etc/ld.so.preload': null,
  '/etc/mtab': mountTable,
};

/** A map, because V8 interns each string that is looked up in an object. */
export const GENERATED: ReadonlyMap<string, Generator | null> = new Map(Object.entries(FILES));
