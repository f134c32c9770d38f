/** The hosts of a run, connected in parallel and closed together. */
import type { Hosts } from '../../core/hosts.ts';
import { Connection, type ConnectOptions } from './connection.ts';
import { Host } from './host.ts';
import { parseHostName, parseHostNames } from './host-name.ts';
import { type Installed, Installer } from './install.ts';

/** $1: Node, $2: the cleanup program, $3: faultline's directory on the host. */
const REAP = '"$1" "$2" "$3"/runs/*';

export interface ReadyHost extends Installed {
  readonly host: Host;
  /** Leftovers of earlier runs that were cleaned up. */
  readonly healed: readonly string[];
}

export class HostSet {
  readonly all: readonly Host[];
  readonly #jump: Connection | null;

  private constructor(all: readonly Host[], jump: Connection | null) {
    this.all = all;
    this.#jump = jump;
  }

  /** Throws a `FaultlineError` for the first host that fails, after closing all connections. */
  static async open(hosts: Hosts): Promise<HostSet> {
    const names = parseHostNames(hosts.names);
    const jump =
      hosts.jumpHost === undefined ? null : await Connection.open(parseHostName(hosts.jumpHost), hosts);
    const options: ConnectOptions = jump === null ? hosts : { ...hosts, jump };
    const opened = await Promise.allSettled(
      names.map((name) => Host.open(name, options, { sudo: hosts.sudo === true })),
    );
    const all = opened.flatMap((each) => (each.status === 'fulfilled' ? [each.value] : []));
    const set = new HostSet(all, jump);
    const failed = opened.find((each) => each.status === 'rejected');
    if (failed === undefined) return set;
    await set.close();
    throw failed.reason;
  }

  /** Installs what the hosts lack, and cleans up after killed runs. */
  install(onPhase?: (doing: string) => void): Promise<ReadyHost[]> {
    const installer = new Installer(onPhase);
    return Promise.all(
      this.all.map(async (host) => {
        const installed = await installer.install(host);
        const output = await host.run(REAP, [installed.node, installed.reaper, host.survey.base]);
        return { host, ...installed, healed: output.split('\n').filter((line) => line !== '') };
      }),
    );
  }

  async close(): Promise<void> {
    await Promise.all(this.all.map(({ connection }) => connection.close()));
    await this.#jump?.close();
  }
}
