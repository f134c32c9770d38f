/** The rules that each change to the API servers' objects must follow, from any source. */
import type { ObservedCluster } from '../../../src/index.ts';
import { type KubeObject, keyOf, refOf } from '../api/objects.ts';
import type { Registry } from '../api/registry.ts';
import type { WatchEvent } from '../api/requests.ts';
import { type Backup, KIND, type Lease } from '../databases.ts';
import type { Pod } from '../members.ts';
import type { OperatorNode } from '../node.ts';
import { settingsOf } from '../settings.ts';
import type { ChangeListener, Changes } from './changes.ts';
import { brokenPromise, isComplete, isDeleted, type Promises } from './facts.ts';

/** No message is this late without a fault. */
const SILENCE_MS = 2000;
const CHECKSUM_BYTES = 4;

export class ObjectRules implements ChangeListener {
  readonly #cluster: ObservedCluster<OperatorNode>;
  readonly #changes: Changes;

  constructor(cluster: ObservedCluster<OperatorNode>, changes: Changes) {
    this.#cluster = cluster;
    this.#changes = changes;
  }

  onEvent({ type, object }: WatchEvent, old: KubeObject | undefined): void {
    this.#check(`the ${type} event of ${keyOf(refOf(object))}`, {
      'an object is added once and deleted once': (type === 'ADDED') === (old === undefined),
      ...(type === 'MODIFIED' && old !== undefined && this.#update(object, old)),
    });
  }

  #update(object: KubeObject, old: KubeObject): Promises {
    const { isFaultFree, nodes } = this.#cluster;
    const { nodeGraceMs } = settingsOf(this.#cluster);
    if (object.kind === KIND.lease) {
      const [before, now] = [(old as Lease).spec!, (object as Lease).spec!];
      const terms = now.leaseTransitions - before.leaseTransitions;
      return {
        'a new holder of the leader lease increments leaseTransitions by one':
          terms === 1 || (terms === 0 && now.holderIdentity === before.holderIdentity),
      };
    }
    if (!isFaultFree) return {};
    if (object.kind === KIND.pod) {
      const isLost = (object as Pod).status?.conditions?.[0]?.reason === 'NodeLost';
      return { 'no pod is marked NodeLost in a run without faults': !isLost || nodeGraceMs < SILENCE_MS };
    }
    if (object.kind !== KIND.backup || !isComplete(object as Backup)) return {};
    const { location, pieces, bytes } = (object as Backup).status!;
    const holders = nodes.filter((node) => {
      const files = [...node.files()].filter(([name]) => name.startsWith(`${location}-`));
      const total = files.reduce((sum, [, size]) => sum + size - CHECKSUM_BYTES, 0);
      return files.length === pieces && total === bytes;
    });
    return {
      'a complete backup is on a majority of the nodes': pieces! > 1 || 2 * holders.length > nodes.length,
    };
  }

  onLevel(registry: Registry): void {
    const objects = [...this.#changes.objects.values()];
    const uids = new Set(objects.map(({ metadata }) => metadata.uid));
    const isOrphan = ({ metadata: { ownerReferences: owners = [] } }: KubeObject) =>
      owners.length > 0 && !owners.some(({ uid }) => uids.has(uid));
    this.#check(`the API server's state at revision ${registry.revision}`, {
      'replaying the watch events yields the stored objects': registry.list([]).length === objects.length,
      'an object whose owners are gone is garbage collected': objects.filter(isOrphan).every(isDeleted),
    });
  }

  #check(what: string, promises: Promises): void {
    const broken = brokenPromise(promises);
    if (broken !== undefined)
      this.#cluster.fail({ invariant: 'object-rules', message: `${what} breaks the rule that ${broken}` });
  }
}
