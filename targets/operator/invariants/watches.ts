/** Watches deliver exactly the events that were asked for, promptly, and informers mirror the objects. */
import type { InvariantMonitor, NodeId, ObservedCluster, RunningNode } from '../../../src/index.ts';
import { valueText } from '../../shared/invariants/wording.ts';
import { type KubeObject, NAMESPACE, revisionOf } from '../api/objects.ts';
import type { ApiResponse } from '../api/requests.ts';
import { KIND } from '../databases.ts';
import type { Message } from '../messages.ts';
import type { OperatorNode } from '../node.ts';
import type { Changes } from './changes.ts';

const CACHED_KINDS = [KIND.pod, KIND.claim, KIND.secret, KIND.backup] as const;

interface Watch {
  readonly kinds: readonly string[];
  readonly from: number;
  /** It has no events up to this revision. */
  emptyUntil: number;
}

/** What is remembered of one node until it restarts. */
interface NodeRecord {
  /** Unanswered watches, by request id. */
  readonly watches: Map<number, Watch>;
  /** The registry's revision after the previous turn, and the one at which the informer was compared. */
  revision: number;
  compared: number;
}

type Node = RunningNode<OperatorNode>;

export class WatchModel implements InvariantMonitor<OperatorNode, Message> {
  readonly #cluster: ObservedCluster<OperatorNode>;
  readonly #changes: Changes;
  readonly #records = new WeakMap<OperatorNode, NodeRecord>();

  constructor(cluster: ObservedCluster<OperatorNode>, changes: Changes) {
    this.#cluster = cluster;
    this.#changes = changes;
  }

  #recordOf({ program }: Node): NodeRecord {
    if (!this.#records.has(program))
      this.#records.set(program, { watches: new Map(), revision: 0, compared: 0 });
    return this.#records.get(program)!;
  }

  onMessage(node: Node, _from: NodeId, sent: Message): void {
    if (sent.kind !== 'api' || sent.message.kind !== 'call' || !node.program.apiGroup.isRunning) return;
    const { id, call } = sent.message;
    if (call.kind !== 'query' || call.query.kind !== 'watch') return;
    const { kinds, from } = call.query;
    this.#recordOf(node).watches.set(id, { kinds, from, emptyUntil: from });
  }

  onSend(node: Node, _to: NodeId, sent: Message): void {
    if (sent.kind !== 'api' || sent.message.kind !== 'result') return;
    const { watches } = this.#recordOf(node);
    const watch = watches.get(sent.message.id);
    if (watch === undefined) return;
    watches.delete(sent.message.id);
    this.#changes.follow(node.program.registry);
    const problem = this.#problemWith(sent.message.result, watch, node.program.registry.revision);
    if (problem !== null) this.#fail(watch, problem);
  }

  #problemWith(result: ApiResponse, watch: Watch, revision: number): string | null {
    if (result.kind !== 'events') return null;
    const { events, next } = result;
    if (next < watch.from || next > Math.max(revision, watch.from))
      return `received a response that resumes at revision ${next}, although the API server is at revision ${revision}`;
    const known = this.#changes.events;
    const actual = events.map(({ object }) => revisionOf(object)).filter((each) => known.has(each));
    const expected = this.#revisions(watch, watch.from, next);
    return actual.join() === expected.join()
      ? null
      : `received the revisions ${valueText(actual)}, but should have received ${valueText(expected)}`;
  }

  #revisions({ kinds }: Watch, after: number, last: number): number[] {
    const found: number[] = [];
    for (let revision = after + 1; revision <= last; revision++) {
      const kind = this.#changes.events.get(revision)?.object.kind;
      if (kind !== undefined && (kinds.length === 0 || kinds.includes(kind))) found.push(revision);
    }
    return found;
  }

  #fail({ kinds, from }: Watch, problem: string): void {
    this.#cluster.fail({
      invariant: 'exact-watch',
      message: `a watch of ${kinds.length === 1 ? kinds[0] : 'several kinds'} from revision ${from} ${problem}`,
    });
  }

  afterTurn(node: Node): void {
    const { registry, informer } = node.program;
    const record = this.#recordOf(node);
    // The last flush of a turn may apply writes, which watches learn of in the next turn.
    const due = Math.min(record.revision, registry.revision);
    record.revision = registry.revision;
    this.#changes.follow(registry);
    for (const watch of record.watches.values()) {
      if (watch.emptyUntil >= due) continue;
      const [missed] = this.#revisions(watch, watch.emptyUntil, due);
      if (missed !== undefined)
        this.#fail(watch, `was not sent the event of revision ${missed}, which the API server had applied`);
      watch.emptyUntil = due;
    }
    if (!informer.isSynced || informer.revision !== registry.revision || record.compared === due) return;
    record.compared = due;
    this.#compareCache(node);
  }

  /** The cache may be ahead, because the kubelet adds the responses to its own writes. */
  #compareCache({ id, program: { registry, informer } }: Node): void {
    const cached = CACHED_KINDS.flatMap((kind) => informer.list(kind));
    const ahead = cached.filter((each) => revisionOf(each) > registry.revision);
    const isComparable = ({ kind, metadata }: KubeObject) =>
      !ahead.some((each) => each.kind === kind && each.metadata.name === metadata.name);
    const versions = (objects: readonly KubeObject[]) => objects.filter(isComparable).map(revisionOf).sort();
    const stored = registry.list(CACHED_KINDS).filter(({ metadata }) => metadata.namespace === NAMESPACE);
    const [actual, expected] = [versions(cached).join(), versions(stored).join()];
    if (actual === expected) return;
    const without = (some: readonly KubeObject[], others: readonly KubeObject[]) =>
      some.filter(isComparable).find((each) => !versions(others).includes(revisionOf(each)));
    const missing = without(stored, cached);
    const object = missing ?? without(cached, stored) ?? cached[0]!;
    const what = `${object.kind} ${object.metadata.name} at resource version ${revisionOf(object)}`;
    const message =
      `the informer cache of ${id} is at the API server's revision ${registry.revision}, ` +
      `but differs from it: the cache ${missing ? 'lacks' : 'still has'} ${what}`;
    this.#cluster.fail({ invariant: 'exact-cache', message });
  }
}
