/** Who a task is, and what it may do. See credentials(7) and capabilities(7). */
import { type Capability, capabilitySet, containerCapabilities } from './capabilities.ts';
import type { ContainerSpec, ContainerUser } from './containers/spec.ts';

/** The user and the group of every task outside a container. */
export const USER_ID = 1000;
export const ROOT_ID = 0;

export interface Ids {
  readonly real: number;
  readonly effective: number;
  readonly saved: number;
  /** This id owns new files, and decides the access to files. */
  readonly fs: number;
}

export interface CapabilitySets {
  readonly permitted: bigint;
  readonly effective: bigint;
  readonly inheritable: bigint;
  readonly bounding: bigint;
  readonly ambient: bigint;
}

export interface CredentialFields {
  readonly user: Ids;
  readonly group: Ids;
  /** The supplementary groups, sorted. */
  readonly groups: readonly number[];
  readonly capabilities: CapabilitySets;
  readonly secureBits: number;
  readonly hasNoNewPrivileges: boolean;
}

export function sameIds(id: number): Ids {
  return { real: id, effective: id, saved: id, fs: id };
}

/** Credentials never change, so a child or a socket can keep the object itself. */
export class Credentials implements CredentialFields {
  readonly user: Ids;
  readonly group: Ids;
  readonly groups: readonly number[];
  readonly capabilities: CapabilitySets;
  readonly secureBits: number;
  readonly hasNoNewPrivileges: boolean;

  constructor(fields: CredentialFields) {
    this.user = fields.user;
    this.group = fields.group;
    this.groups = fields.groups;
    this.capabilities = fields.capabilities;
    this.secureBits = fields.secureBits;
    this.hasNoNewPrivileges = fields.hasNoNewPrivileges;
  }

  with(changes: Partial<CredentialFields>): Credentials {
    return new Credentials({ ...this, ...changes });
  }

  withCapabilities(changes: Partial<CapabilitySets>): Credentials {
    return this.with({ capabilities: { ...this.capabilities, ...changes } });
  }

  has(capability: Capability): boolean {
    return (this.capabilities.effective & capabilitySet(capability)) !== 0n;
  }

  /** Whether the group's permission bits of a file apply. */
  isInGroup(gid: number): boolean {
    return gid === this.group.fs || this.groups.includes(gid);
  }

  /** What `access` checks with, unless it gets `AT_EACCESS`. */
  get asRealUser(): Credentials {
    const { user, group, capabilities } = this;
    const real = this.with({ user: { ...user, fs: user.real }, group: { ...group, fs: group.real } });
    return real.withCapabilities({ effective: user.real === ROOT_ID ? capabilities.permitted : 0n });
  }
}

export const PLAIN_CREDENTIALS: Credentials = Object.freeze(
  new Credentials({
    user: sameIds(USER_ID),
    group: sameIds(USER_ID),
    groups: [],
    capabilities: { permitted: 0n, effective: 0n, inheritable: 0n, bounding: 0n, ambient: 0n },
    secureBits: 0,
    hasNoNewPrivileges: false,
  }),
);

/** What a command of a container starts with. Docker makes its group a supplementary one too. */
export function containerCredentials(spec: ContainerSpec, { uid, gid, groups }: ContainerUser): Credentials {
  const bounding = containerCapabilities(spec.capabilities.add, spec.capabilities.drop);
  const permitted = uid === ROOT_ID ? bounding : 0n;
  return new Credentials({
    user: sameIds(uid),
    group: sameIds(gid),
    groups: [...new Set([gid, ...groups])].sort((a, b) => a - b),
    capabilities: { permitted, effective: permitted, inheritable: 0n, bounding, ambient: 0n },
    secureBits: 0,
    hasNoNewPrivileges: spec.hasNoNewPrivileges,
  });
}
