/**
 * The effect of one kind of network fault: the messages that it has affected. Nodes that never send each
 * other anything, such as id generators, cannot be affected, so for them its links count instead.
 */
import type { Effect } from '../../core/cluster.ts';

export class FaultProof {
  #links = 0;
  #hasCountedLinks = false;
  #hasAffected = false;

  begin(links: number): Effect {
    this.#links += links;
    return { count: 0, evidence: { links } };
  }

  /** The count of the heal. `isSilent` means that no node has sent another a message so far. */
  end(affected: number, isSilent: boolean): number {
    const links = isSilent ? this.#links : 0;
    this.#links = 0;
    this.#hasCountedLinks ||= links > 0;
    this.#hasAffected ||= affected > 0;
    return affected + links;
  }

  /** Its only proof is that the nodes were silent. */
  get restsOnSilence(): boolean {
    return this.#hasCountedLinks && !this.#hasAffected;
  }
}
