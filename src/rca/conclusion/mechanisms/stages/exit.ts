/** The last input of a node that exited by itself: a broken connection, an error reply or a damaged file. */
import type { Diagnosis } from '../diagnosis.ts';
import { callEvent, crashEvent, diagnosis, fileEvent } from '../events.ts';
import { erases, followedCopy } from '../file-copies.ts';
import { breakEvent, isBroken, pendingCall } from '../links.ts';
import type { Crash, Recording } from '../recording.ts';
import { brokenRewrite } from './durability.ts';

/** An error that nothing handles ends a process at once. An earlier one may have been handled. */
const REACTION_MS = 50;

export function handled(run: Recording, exit: Crash): Diagnosis | undefined {
  const { node, at } = exit;
  const isRecent = (moment: number): boolean => moment < at && run.msAt(at) - run.msAt(moment) <= REACTION_MS;
  const broken = [...run.connections.values()].filter(
    (each) =>
      each.node === node &&
      isRecent(each.ended) &&
      (each.ending !== 'abandoned' || pendingCall(each)) &&
      isBroken(each),
  );
  const rejected = run.callsOf(node, -1, at).findLast((call) => call.isRejected && isRecent(call.confirmed));
  // A node that exits closes its own connections, so such an end counts only if nothing else has happened.
  const external = broken.filter(({ ending }) => ending !== 'abandoned');
  const inputs = [
    ...(external.length > 0 || rejected ? external : broken).map((each) => breakEvent(run, each)),
    ...(rejected ? [callEvent(run, rejected)] : []),
  ];
  const last = inputs.sort((a, b) => a.at - b.at).at(-1);
  const begin = run.calls.find(({ sent }) => sent === last?.action)?.transaction?.begin;
  return (
    damagedFile(run, exit) ??
    (last && diagnosis(['handled', 'missing'], undefined, [last, begin && callEvent(run, begin)]))
  );
}

/** The node exited while it was starting, after a crash had damaged the last file that it used. */
function damagedFile(run: Recording, { node, at }: Crash): Diagnosis | undefined {
  const crash = run.crashes.findLast((each) => each.node === node && each.at < at);
  if (crash === undefined || run.native.has(node)) return undefined;
  if (run.requests.some((each) => each.node === node && each.responded > crash.at && each.responded < at))
    return undefined;
  const before = run.fileActions(node, -1, crash.at);
  const read = run.fileActions(node, crash.at, at).findLast(({ call }) => call === 'read');
  const path = read?.paths[0] ?? before.at(-1)?.paths.at(-1);
  const write = run
    .callsOf(node, -1, crash.at)
    .findLast(
      (call) =>
        call.protocol === 'file' && call.kind === 'write' && !call.isRejected && call.resource === path,
    );
  const copy = write && followedCopy(run, write.sent, at);
  const erasure = before.findLast((action) => erases(action, path));
  const isRewrite =
    copy === undefined ||
    copy.erasure !== undefined ||
    (copy.loss !== undefined && write!.change === 'replaces');
  if (erasure !== undefined && isRewrite)
    return diagnosis(['durable', 'out-of-order'], undefined, brokenRewrite(run, erasure.at, copy, crash));
  const loss = copy?.loss && run.actions[copy.loss.at];
  const left =
    loss?.kind === 'power-loss' ? loss.losses.find((each) => each.path === path)?.after : undefined;
  if (!left || left.length <= copy!.write.offset!) return undefined;
  const events = [
    fileEvent(run, write!.sent),
    crashEvent(run, crash),
    copy!.loss,
    read && fileEvent(run, read.at),
  ];
  return { ...diagnosis(['handled', 'missing'], undefined, events), name: 'torn-record' };
}
