/** What no reconcile step may do, given the state that the planner saw: lose data, a quorum or access. */
import type { InvariantMonitor, ObservedCluster } from '../../../src/index.ts';
import { type KubeObject, revisionOf } from '../api/objects.ts';
import type { Observed, Plan, Step } from '../controller/steps.ts';
import { type Backup, type DatabaseCluster, FINALIZER, KIND, rosterOf } from '../databases.ts';
import { keysIn } from '../keys.ts';
import { memberOfClaim } from '../members.ts';
import type { OperatorNode } from '../node.ts';
import {
  awaitsRestore,
  brokenPromise,
  hasQuorum,
  isComplete,
  isDeleted,
  isFinished,
  isReversible,
  isScheduled,
  type Promises,
  predecessors,
  reportedVoters,
} from './facts.ts';

export function safeSteps(cluster: ObservedCluster<OperatorNode>): InvariantMonitor<OperatorNode> {
  const checked = new WeakSet<Plan>();
  return {
    afterTurn({ id, program: { operator } }) {
      for (const plan of operator?.plans.values() ?? []) {
        const { seen, step } = plan;
        if (step === null || checked.has(plan)) continue;
        checked.add(plan);
        const broken = brokenPromise(stepPromises(seen, step));
        if (broken === undefined) continue;
        const { name } = seen.cluster.metadata;
        const message =
          `reconciling database ${name}, the operator on ${id} decided to ${stepText(step)}, ` +
          `against the rule that ${broken}`;
        cluster.fail({ invariant: 'justified-step', message });
      }
    },
  };
}

/** `delete Pod main-0` */
function stepText(step: Step): string {
  if ('member' in step) return `${step.kind === 'join' ? 'add' : 'remove'} the voter ${step.member}`;
  const object = `${step.object.kind} ${step.object.metadata.name}`;
  if (step.kind === 'replace') return `update the ${step.part} of ${object}`;
  return `${step.kind === 'back-up' || step.kind === 'migrate' ? 'run' : step.kind} ${object}`;
}

function stepPromises(seen: Observed, step: Step): Promises {
  const { cluster, members } = seen;
  const isOwnUpdate = step.kind === 'replace' && step.object.kind === KIND.cluster;
  if (isOwnUpdate && step.part === 'status') return rosterChange(seen, step.object as DatabaseCluster);
  if (cluster.spec!.paused) return { 'a paused database is left alone': false };
  const isEnding = isDeleted(cluster) && !cluster.spec!.deletionProtection;
  if (isOwnUpdate)
    return {
      'the finalizer stays until the database is deleted, unprotected and without pods':
        step.object.metadata.finalizers?.includes(FINALIZER) === true || (isEnding && members.length === 0),
    };
  if (isEnding) return {};
  if (!('member' in step)) return objectStep(seen, step);
  const others = reportedVoters(members).filter((each) => each !== step.member);
  return {
    'only desired members are added, and only others are removed':
      cluster.status!.members!.includes(step.member) === (step.kind === 'join'),
    'the remaining voters have a ready quorum': step.kind === 'join' || hasQuorum(members, others),
  };
}

function rosterChange({ cluster, unhealthyMs }: Observed, { status: next = {} }: DatabaseCluster): Promises {
  const { spec, status: { members: desired = [], nextOrdinal = 0 } = {} } = cluster;
  const added = next.members?.find((each) => !desired.includes(each));
  const removed = desired.find((each) => !next.members?.includes(each));
  return {
    "a member's name is never reused": added === undefined || Number(added.split('-').at(-1)) >= nextOrdinal,
    'a member leaves only if it is surplus, or has been unhealthy for replaceAfterSeconds':
      removed === undefined ||
      desired.length > spec!.size ||
      (unhealthyMs.get(removed) ?? 0) >= 1000 * spec!.replaceAfterSeconds,
  };
}

function objectStep(seen: Observed, step: Step & { readonly object: unknown }): Promises {
  const { cluster, members, backups, migrations } = seen;
  const object = step.object as KubeObject;
  if (step.kind === 'restore')
    return {
      'a new database is restored once, from a complete backup':
        awaitsRestore(cluster) && isComplete(seen.source),
    };
  if (step.kind === 'back-up')
    return {
      'a backup is written once, after any restore': !isComplete(step.object) && !awaitsRestore(cluster),
    };
  if (step.kind === 'migrate')
    return {
      'a migration is reversible': isReversible(step.object, backups),
      'migrations run once, in order, after any restore':
        !awaitsRestore(cluster) &&
        !isFinished(step.object, cluster) &&
        predecessors(step.object, migrations).every((each) => isFinished(each, cluster)),
    };
  if (object.kind === KIND.secret) return keyStep(seen, step, object);
  if (step.kind !== 'delete') return {};
  if (object.kind === KIND.backup) {
    const newer = backups.filter((each) => revisionOf(each) > revisionOf(object));
    return {
      'only surplus scheduled backups are pruned':
        isScheduled(object as Backup) &&
        newer.filter(isScheduled).filter(isComplete).length >= (cluster.spec!.backups?.keep ?? Infinity),
    };
  }
  if (object.kind !== KIND.claim) return {};
  const used = [...rosterOf(cluster), ...members.map(({ name }) => name)];
  return {
    'a volume is kept while its member belongs to the database': !used.includes(memberOfClaim(object)),
  };
}

function keyStep({ cluster, members, secret }: Observed, step: Step, object: KubeObject): Promises {
  const [old, next] = [keysIn(secret), keysIn(object)];
  if (step.kind === 'delete') return { 'only a malformed secret is deleted': old === undefined };
  if (old === undefined)
    return {
      'a database is closed to clients exactly while it awaits its restore':
        next!.isOpen !== awaitsRestore(cluster),
    };
  const hasLoaded = (name: string) => members.some((each) => each.name === name && each.stage === old.stage);
  return {
    'members accept the key in use throughout a key rotation':
      old.accepted.includes(next!.shown) && next!.accepted.includes(old.shown),
    'each phase of a key rotation waits for all members':
      next!.isOpen !== old.isOpen || rosterOf(cluster).every(hasLoaded),
  };
}
