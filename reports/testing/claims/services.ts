/** Claims about liveness, load, schedulers, operators and node logs. */
import type { Share } from '../../../checkers/fair-share/samples.ts';
import type { Ledger } from '../../../checkers/jobs/ledger.ts';
import type { JobSpec, Quota } from '../../../checkers/jobs/requests.ts';
import type { Observation, Step } from '../../../checkers/rollout/index.ts';
import type { Planned, Runs } from '../../../checkers/schedules/plans.ts';
import type { Report } from '../../../checkers/testimony/index.ts';
import { isTime, type PlainOp } from '../plain-ops.ts';
import {
  type Claim,
  type Claims,
  count,
  doneBefore,
  isEqual,
  isOk,
  possibleBefore,
  type Subject,
  somePair,
  sum,
  withF,
} from './claim.ts';

const fieldOf = <T = number>(value: unknown, name: string) => Reflect.get(Object(value), name) as T;
const ROUNDING_S = 0.001;

/** In the stated period no fault was active, and no operation of `f` that began in it succeeded in time. */
function isSilent({ says, ops, faults }: Subject, f?: string): boolean {
  const [lengthS, fromS] = says(/([\d.]+) s (?:from|of the \D+ at) ([\d.]+) s/) as [number, number];
  const [from, until] = [fromS + ROUNDING_S, fromS + lengthS - ROUNDING_S];
  const isServed = (op: PlainOp) => isOk(op) && op.f === (f ?? op.f) && op.fromS > from && op.toS! < until;
  return (
    !ops.all.some(isServed) &&
    !faults.some(({ atMs, untilMs }) => atMs < 1000 * until && (untilMs ?? Infinity) > 1000 * from)
  );
}

/** In the stated period no fault was active, and every poll that succeeded only repeated earlier messages. */
function isDrainStalled({ says, ops, faults }: Subject): boolean {
  const [lengthS, fromS, failureCount] = says<[number, number, number]>(
    /for (\S+) s from (\S+) s on, and (\d+) attempts/,
  );
  const messagesOf = ({ output }: PlainOp): string[] =>
    (output as [string, Record<string, unknown[]>][])
      .flatMap(([f, byKey]) => (f === 'poll' ? Object.entries(byKey) : []))
      .flatMap(([key, list]) => list.map((each) => JSON.stringify([key, each])));
  const polls = withF(ops.all, 'poll').filter(isOk);
  const earlier = new Set(polls.filter(({ toS }) => toS! <= fromS + ROUNDING_S).flatMap(messagesOf));
  const later = polls.filter(({ toS }) => toS! > fromS + ROUNDING_S).map(messagesOf);
  const failures = ops.all.filter((op) => !isOk(op) && (op.toS ?? Infinity) >= fromS - ROUNDING_S);
  return (
    later.every((messages) => messages.length > 0 && messages.every((each) => earlier.has(each))) &&
    failures.length >= failureCount &&
    failures.at(-1)!.fromS >= fromS + lengthS - ROUNDING_S &&
    faults.every(({ untilMs }) => (untilMs ?? Infinity) <= 1000 * (fromS + ROUNDING_S))
  );
}

function isLogged({ logs, says }: Subject, pattern: RegExp, holds: (text: string) => boolean): boolean {
  const [node, atS] = says<[string, number]>(pattern);
  return logs.some(
    (line) => line.node === node && isTime(atS.toFixed(3), line.timeNs / 1e9) && holds(line.text),
  );
}

const assertion =
  (holds: (text: string) => boolean): Claim =>
  (subject) =>
    isLogged(
      subject,
      /on (\S+) at ([\d.]+) s$/,
      (text) => text.includes(JSON.stringify(subject.anomaly.key)) && holds(text),
    );

const estimate =
  (side: 'least' | 'most'): Claim =>
  ({ last, ops, says }) => {
    const [value, bound] = says(new RegExp(`returned (\\S+), and at ${side} (\\S+) was`)) as [number, number];
    const counts = withF((side === 'least' ? doneBefore : possibleBefore)(ops.all, last), 'count').map(
      (op) => op.value,
    );
    const own = counts.filter((each) => fieldOf(each, 'key') === fieldOf(last.value, 'key'));
    const truth =
      last.f === 'distinct'
        ? new Set(counts.map((each) => fieldOf(each, 'key'))).size
        : sum(own.map((each) => fieldOf(each, 'amount')));
    return (
      value === last.output &&
      (side === 'least' ? value < bound && bound <= truth : value > bound && bound >= truth)
    );
  };

const LIVENESS: Claims = {
  'Timeouts without any fault'({ says, ops, faults }) {
    const [f, silent, all] = says<[string, number, number]>(/, (\S+) timed out in (\d+) of (\d+)/);
    const own = withF(ops.all, f);
    return (
      faults.length === 0 &&
      own.length === all &&
      count(
        own.map(({ error }) => error),
        'timeout',
      ) === silent
    );
  },
  'Never succeeded without any fault'({ says, ops, faults }) {
    const [f, all] = says<[string, number]>(/, (\S+) succeeded in none of (\d+)/);
    const own = withF(ops.all, f);
    return faults.length === 0 && own.length === all && !own.some(isOk);
  },
  Unavailable: (subject) => isSilent(subject),
  'Partly unavailable'(subject) {
    const [what] = subject.says<[string]>(/^(the final polls|\S+) got no/);
    return what === 'the final polls' ? isDrainStalled(subject) : isSilent(subject, what);
  },
  'Acknowledged data cannot be read'({ says, ops, anomaly }) {
    const [sinceS] = says<[number]>(/failed from (\S+) s/);
    const keys = (anomaly.detail as { unreadableKeys: unknown[] }).unreadableKeys;
    const served = (f: string) => withF(ops.all, f).filter(isOk);
    return (
      keys.every((key) => served('write').some((op) => op.key === key)) &&
      served('read').every(({ key, fromS }) => !keys.includes(key) || fromS <= sinceS + 0.001) &&
      served('read').some(({ key }) => !keys.includes(key))
    );
  },
  'Partial outage'({ says, ops }) {
    const [f, sinceS] = says<[string, number]>(/^(\S+) worked before, but failed from (\S+) s/);
    const served = withF(ops.all, f).filter(isOk);
    return served.length > 0 && served.every(({ fromS }) => fromS <= sinceS + 0.001);
  },
  'An operation did not succeed under tolerated faults': ({ last, faults, anomaly }) =>
    !isOk(last) &&
    faults.every(
      ({ nemesis, atMs, untilMs }) =>
        anomaly.message.split('faults')[1]!.includes(nemesis) ||
        atMs > 1000 * (last.toS ?? Infinity) ||
        (untilMs ?? Infinity) < 1000 * last.fromS,
    ),
  'A graceful shutdown lost a request in flight': ({ named, faults: [stop] }) =>
    named.length > fieldOf(stop!.evidence.unreadRequests, 'n1') &&
    named.every(
      (op) => op.outcome === 'info' && 1000 * op.fromS < stop!.atMs && 1000 * op.toS! >= stop!.atMs,
    ),
  'A server outlasted its grace period, and lost requests'({ named, faults: [stop] }) {
    const killedMs = stop!.atMs + fieldOf(stop!.evidence.shutdownMs, 'n1');
    const isCutOff = (op: PlainOp) =>
      op.outcome === 'info' && 1000 * op.fromS < killedMs && 1000 * op.toS! >= killedMs - 1e-6;
    return 'killedAfterGrace' in stop!.evidence && named.length > 0 && named.every(isCutOff);
  },
  'Requests failed while pods were replaced': ({ named, faults: [rollout] }) =>
    named.length > 0 &&
    named.every(
      (op) =>
        op.outcome === 'info' && 1000 * op.fromS <= rollout!.untilMs! && 1000 * op.toS! >= rollout!.atMs,
    ),
  'Low availability'({ says, ops }) {
    const [ok, all, required] = says(/(\d+) of (\d+) .* is (\S+)$/) as [number, number, number];
    return ops.all.filter(isOk).length === ok && ops.all.length === all && ok / all < required;
  },
  'High latency'({ says, ops }) {
    const [ms, limitMs] = says(/is (\S+) ms, and the limit is (\S+) ms/) as [number, number];
    const isLate = (add: PlainOp, read: PlainOp) =>
      isOk(read) && count(read.output, add.value) === 0 && read.toS! - add.fromS >= (ms - 1) / 1000;
    return (
      ms > limitMs &&
      withF(ops.all, 'add', 'broadcast').some((add) =>
        withF(ops.all, 'read').some((read) => isLate(add, read)),
      )
    );
  },
  'Wrong echo': ({ last }) => isOk(last) && !isEqual(last.output, last.value),
  'An echo did not succeed': ({ last, faults }) => !isOk(last) && faults.length === 0,
  'Clock still skewed after the last heal'({ says, last, faults }) {
    const [node, ms, side] = says<[string, number, string]>(/of (\S+) was (\d+) ms (\w+)/);
    const offsetMs = fieldOf(fieldOf(last.result, 'offsetsMs'), node);
    return (
      offsetMs === (side === 'ahead' ? ms : -ms) &&
      faults.every(({ untilMs }) => untilMs! <= 1000 * last.toS! + 1e-6)
    );
  },
  'Unfair share'({ says, named, last, ops }) {
    const [poor, lengthS, rich] = says<[string, number, string]>(
      /^(\S+) was below .* ([\d.]+) s while (\S+)/,
    );
    const weighted = ({ output }: PlainOp) =>
      new Map((output as Share[]).map(({ name, share, weight }) => [name, share / weight]));
    const samples = withF(ops.all, 'shares').filter(
      (op) => isOk(op) && op.end >= named[0]!.end && op.end <= last.end,
    );
    return (
      isTime(lengthS.toFixed(1), last.toS! - named[0]!.toS!) &&
      weighted(last).get(rich)! > weighted(last).get(poor)! &&
      samples.map(weighted).every((shares) => shares.get(poor)! < Math.max(...shares.values()))
    );
  },
  'Wasted work under overload'({ says, ops }) {
    const [executed, wasted] = says(/executed (\d+) queries, (\d+) of them/) as [number, number];
    return (
      wasted <= executed - ops.all.filter(isOk).length && wasted <= ops.all.filter((op) => !isOk(op)).length
    );
  },
  'Request shed without overload': ({ named }) =>
    named.every(({ outcome, value }) => outcome === 'fail' && fieldOf(value, 'alone')),
  'High-priority requests were shed first'({ says, ops }) {
    const priorities = ops.all.map(({ value }) => fieldOf(value, 'priority'));
    const shed = [Math.min(...priorities), Math.max(...priorities)].map((priority) => {
      const outcomes = ops.all.filter((_, i) => priorities[i] === priority).map(({ outcome }) => outcome);
      return Math.round((100 * count(outcomes, 'fail')) / outcomes.length);
    });
    return isEqual(says(/(\d+) % .* (\d+) %/), shed) && shed[0]! > shed[1]!;
  },
  'Cache stampede': ({ named, says }) =>
    new Set(named.map(({ output }) => fieldOf(output, 'load'))).size === says(/^(\d+) concurrent/)[0] &&
    !somePair(
      named,
      (a, b) => a.end < b.index || !isEqual(fieldOf(a.output, 'value'), fieldOf(b.output, 'value')),
    ),
  'No cache hits': ({ named: [first, second] }) =>
    fieldOf(first!.output, 'load') !== fieldOf(second!.output, 'load'),
  'Estimate too low': estimate('least'),
  'Estimate too high': estimate('most'),
  'Assertion failed': assertion((text) => text.includes('"condition":false')),
  'Unreachable code was reached': assertion((text) => text.includes('"must_hit":false')),
  'A log line matches the pattern': (subject) =>
    isLogged(subject, /^(\S+) logged at ([\d.]+) s/, (text) => subject.anomaly.message.endsWith(text)),
  'Command failed': ({ last, says }) => fieldOf(last.output, 'exitCode') === says(/code ([1-9]\d*)$/)[0],
  'Unexpected error without any fault': ({ named, anomaly, faults }) =>
    faults.length === 0 &&
    named.every(({ f, error }) => anomaly.message.includes(f) && anomaly.message.endsWith(`: ${error}`)),

  'Unhandled exception': ({ named, anomaly }) =>
    named.every(
      ({ error, outcome }) =>
        anomaly.message.includes(`"${error}"`) &&
        (outcome === 'info' || !anomaly.steps!.join().includes('indeterminate')),
    ),
};

/** A claim about the job that the message names first. */
function ofJob(holds: (job: ReturnType<typeof jobOf>, subject: Subject) => boolean): Claim {
  return (subject) => holds(jobOf(subject, subject.says<[string]>(/job (\S+)/)[0]), subject);
}

function jobOf({ ops, named }: Subject, id: string) {
  const ledger = withF(ops.all, 'ledger').findLast(isOk)!.output as Ledger;
  const submits = withF(ops.all, 'submit').filter(({ value }) => fieldOf<string>(value, 'id') === id);
  const leases = ledger.leases.filter(({ job }) => job === id);
  return {
    ...{ ledger, submits, leases, spec: submits[0]?.value as JobSpec },
    row: ledger.jobs.find((row) => row.id === id),
    effects: leases.filter(({ ending }) => ending === 'done'),
    cancels: withF(ops.all, 'cancel').filter(({ value, outcome }) => value === id && outcome !== 'fail'),
    /** The witness itself must show it. */
    isAcknowledged: submits.some((op) => isOk(op) && named.includes(op)),
  };
}

const lastLedger = ({ last }: Subject) => last.output as Ledger;

const JOBS: Claims = {
  'Lost job': ofJob(
    ({ isAcknowledged, row, effects }, { anomaly }) =>
      isAcknowledged &&
      (anomaly.message.includes('does not list')
        ? row === undefined
        : row?.state === 'done' && effects.length === 0),
  ),
  'Unfinished job': ofJob(
    ({ row }, { says }) => row?.state === says<[string]>(/ is (?!done|dead|cancelled)(\w+)/)[0],
  ),
  'A job took effect more than once': ofJob(
    ({ effects }, { says }) => effects.length > 1 && effects.length === says(/(\d+) times/)[0],
  ),
  'Unexpected job': ofJob(
    ({ row, effects, submits }) =>
      (row !== undefined || effects.length > 0) && submits.every(({ outcome }) => outcome === 'fail'),
  ),
  'An acknowledged job was rejected on resubmission': ofJob(({ submits }) =>
    somePair(submits, (a, b) => isOk(a) && a.end < b.index && b.outcome === 'fail'),
  ),
  'A cancelled or abandoned job took effect': ofJob(
    ({ effects, row, cancels }, { named }) =>
      effects.length > 0 &&
      (cancels.some((op) => isOk(op) && named.includes(op)) || ['dead', 'cancelled'].includes(row!.state)),
  ),
  'A job ended without a cause': ofJob(({ row, spec, cancels }) =>
    row!.state === 'cancelled'
      ? cancels.length === 0
      : (row!.state === 'done') === spec.failing >= spec.attempts,
  ),
  'Overlapping leases of one job': ofJob(({ leases }) =>
    somePair(leases, (a, b) => a.token <= b.token && (a.until ?? Infinity) >= b.token),
  ),
  'A job continued after a takeover'({ logs, says }) {
    const [job, old, next] = says<[string, string, string]>(/job (\S+) continued on (\S+) after (\S+)/);
    const tokenOf = (text: string) => Number(/"token":(\d+)/.exec(text)?.[1]);
    return somePair(
      logs.filter(({ text }) => text.includes(`"${job}"`)),
      (a, b) =>
        a.node === next && b.node === old && a.timeNs <= b.timeNs && tokenOf(b.text) < tokenOf(a.text),
    );
  },
  'Dependency ignored': ofJob(({ spec, leases }, subject) => {
    const [other] = subject.says<[string]>(/dependency (\S+)/);
    const { effects } = jobOf(subject, other);
    return (
      spec.after.includes(other) && leases.some(({ token }) => effects.every(({ until }) => until! >= token))
    );
  }),
  'Priority ignored': ofJob(({ spec, leases }, subject) => {
    const other = jobOf(subject, subject.says<[string]>(/before (\S+),/)[0]);
    const isFirst = leases.some(
      ({ token }) => other.row!.number < token && other.leases.every((lease) => lease.token > token),
    );
    return isFirst && other.spec.tenant === spec.tenant && other.spec.priority > spec.priority;
  }),
  'Drain ignored': ofJob(({ submits, leases }, { ops, says }) => {
    const [worker] = says(/worker (\d+)/);
    return (
      leases.some(({ node }) => node === worker) &&
      withF(doneBefore(ops.all, submits[0]!), 'drain').some(({ value }) => value === worker)
    );
  }),
  'Over quota'(subject) {
    const [name, part, limit, used] = subject.says<[string, 'cpu' | 'slots', number, number]>(
      /tenant (\S+) exceeded its (\w+) quota of (\S+), using (\S+)/,
    );
    const quota = withF(subject.ops.all, 'tenant').findLast(
      ({ value }) => fieldOf<string>(value, 'name') === name,
    )!.value as Quota;
    const own = lastLedger(subject).leases.filter(({ tenant }) => tenant === name);
    const usedAt = (at: number) =>
      sum(
        own
          .filter(({ token, until }) => token <= at && (until ?? Infinity) > at)
          .map((lease) => (part === 'slots' ? 1 : lease[part])),
      );
    return quota[part] === limit && used > limit && own.some(({ token }) => usedAt(token) === used);
  },
  'Wrong charge to a tenant'(subject) {
    const [name, charge, part, used] = subject.says<[string, number, 'cpu' | 'memory', number]>(
      /tenant (\S+) was charged (\S+) (\w+)Ms, .* used (\S+)/,
    );
    const { leases, charged } = lastLedger(subject);
    const usage = sum(leases.map((lease) => (lease.tenant === name ? lease[part] * lease.ranMs : 0)));
    return charge !== used && usage === used && (charged[name]?.[`${part}Ms`] ?? 0) === charge;
  },
};

/** A claim about the step that the message names, given the earlier steps on its member. */
function ofStep(
  holds: (step: Step, earlier: readonly Step['did'][], trail: readonly Step[]) => boolean,
): Claim {
  return ({ last, anomaly, says }) => {
    const all = last.output as Step[];
    const at = all.findIndex((step) => isEqual(step, anomaly.detail));
    const [step, trail] = [all[at]!, all.slice(0, at)];
    const earlier = trail.filter(({ member }) => member === step.member).map(({ did }) => did);
    return (
      step.revision === says(/^revision (\d+)/)[0] &&
      anomaly.message.includes(step.member) &&
      holds(step, earlier, trail)
    );
  };
}

function differsFromSpec({
  wanted,
  members,
  volumes,
  said,
  generation,
  migrations = [],
}: Observation): boolean {
  const isDone =
    said.isReady && said.generation === generation && migrations.every(([, isComplete]) => isComplete);
  const hasSize = [new Set(members.map(([name]) => name)).size, members.length, volumes.length].every(
    (size) => size === wanted.size,
  );
  return (
    !isDone || !hasSize || members.some(([, version, isReady]) => version !== wanted.version || !isReady)
  );
}

function scanOf({ last, ops, says }: Subject) {
  const [id] = says<[unknown]>(/row ([^\s,]+)/);
  const { rows } = last.output as { rows: [unknown, number | null][] };
  return {
    found: rows.findLast((row) => row[0] === id)?.[1],
    increments: withF(ops.all, 'increment').filter(({ value }) => value === id),
  };
}

const OPERATORS: Claims = {
  'The cluster did not converge': ({ last }) => differsFromSpec(last.output as Observation),
  'False status'({ last }) {
    const seen = last.output as Observation;
    return (seen.said.isReady || seen.said.rolledBackTo !== undefined) && differsFromSpec(seen);
  },
  'False event': ofStep(
    ({ did }, earlier) => did.startsWith('say-') && !earlier.includes(did === 'say-added' ? 'add' : 'remove'),
  ),
  'Member removed without a quorum': ofStep(
    ({ did, ready, voters }) => did === 'remove' && 2 * ready.length <= voters.length + 1,
  ),
  'Member added twice': ofStep(
    ({ did }, earlier) => did === 'add' && earlier.lastIndexOf('add') > earlier.lastIndexOf('remove'),
  ),
  'Lost volume': ofStep(
    ({ did }, earlier) => did === 'remove-volume' && (earlier.includes('add') || earlier.includes('remove')),
  ),
  'An operator acted without the lease': ofStep(
    ({ by }, _, trail) => trail.findLast(({ did }) => did === 'lead')?.member !== by,
  ),
  'Partially migrated row': (subject) => scanOf(subject).found === null,
  'Wrong count'(subject) {
    const { found, increments } = scanOf(subject);
    const [shown, least, most] = subject.says<[number | 'no', number, number]>(
      /found (\S+) .* after (\d+) .* and (\d+)/,
    );
    const bounds = [doneBefore, possibleBefore].map((before) => before(increments, subject.last).length);
    return (
      shown === (found ?? 'no') && isEqual(bounds, [least, most]) && ((found ?? 0) < least || found! > most)
    );
  },
  'Version gone': ({ last, ops }) =>
    withF(doneBefore(ops.all, last), 'observe').some(({ output }) =>
      (output as Observation | null)?.migrations?.some(
        ([version, isComplete]) => isComplete && version > fieldOf(last.output, 'version'),
      ),
    ),
};

function ofSchedule(
  holds: (schedule: Runs & Planned & { everyS: number | null; nowS: number }, atS: number) => boolean,
): Claim {
  return ({ named: [plan], last, anomaly }) => {
    const [runs, planned] = [last.output as Runs, plan!.output as Planned | undefined];
    const { firstS = Math.min(...runs.runs), atS = Number.NaN } = planned ?? {};
    const schedule = {
      ...runs,
      firstS,
      atS,
      everyS: fieldOf(plan!.value, 'everyS'),
      nowS: atS + last.toS! - plan!.fromS,
    };
    return holds(schedule, Number(/(?: at| about| is) (\d+)/.exec(anomaly.message)![1]));
  };
}

const isDue = ({ firstS, everyS }: { firstS: number; everyS: number | null }, atS: number) =>
  atS >= firstS && (atS - firstS) % (everyS ?? Infinity) === 0;

const SCHEDULES: Claims = {
  'Duplicate run of a schedule': ofSchedule(
    ({ runs, everyS }, atS) => (everyS === null ? runs.length : count(runs, atS)) > 1,
  ),
  'Skipped run': ofSchedule(
    (schedule, atS) => isDue(schedule, atS) && atS <= schedule.untilS && !schedule.runs.includes(atS),
  ),
  'Unplanned run': ofSchedule((schedule, atS) => !isDue(schedule, atS) && schedule.runs.includes(atS)),
  // A schedule whose creation timed out has no clock of its own.
  'Early run': ofSchedule(({ runs, nowS }, earlyS) => runs.some((atS) => !(atS - nowS < earlyS - 2))),
  'Late run': ofSchedule(({ untilS, nowS }, lateS) => !(nowS - untilS < lateS - 2)),
};

function ofReport(holds: (report: Report, clients: Report['history']) => boolean): Claim {
  return ({ last }) => {
    const report = last.output as Report;
    return holds(
      report,
      report.history.filter(({ process }) => process !== 'nemesis'),
    );
  };
}

const invocations = (events: Report['history']) => events.filter(({ type }) => type === 'invoke');
const endOf = (events: Report['history'], i: number) => {
  const invocation = invocations(events)[i]!;
  return events.slice(events.indexOf(invocation) + 1).find(({ process }) => process === invocation.process);
};

const HARNESSES: Claims = {
  Unrecorded: ofReport(
    ({ requests }, events) =>
      invocations(events).length !== requests.length ||
      requests.some(
        ({ f, key, answeredNs }, i) =>
          invocations(events)[i]!.f !== f ||
          invocations(events)[i]!.key !== key ||
          (answeredNs !== null && !endOf(events, i)),
      ),
  ),
  'Wrong outcome': ofReport(({ requests }, events) =>
    requests.some(({ isDone, answer, answeredNs }, i) => {
      const end = endOf(events, i);
      return end?.type === 'fail'
        ? isDone
        : end?.type === 'ok' && (answeredNs === null || !isEqual(end.value, answer));
    }),
  ),
  'Wrong time': ofReport(
    ({ requests, history }, events) =>
      history.some(({ timeNs }, i) => i > 0 && timeNs < history[i - 1]!.timeNs) ||
      requests.some(
        ({ askedNs, answeredNs }, i) =>
          invocations(events)[i]!.timeNs !== askedNs || (endOf(events, i)?.timeNs ?? Infinity) < answeredNs!,
      ),
  ),
  'Process reused': ofReport(({ requests }, events) =>
    requests.some(({ process }, i) => invocations(events)[i]!.process !== process),
  ),
  'The tested harness misreported a fault of its own experiment': ofReport(({ history, faults }) => {
    const cuts = (f: string) => history.filter((event) => event.f === f && event.type !== 'invoke');
    return cuts('start-cut').some(({ value, timeNs }, i) => {
      const [fault, stop] = [faults[i], cuts('stop-cut')[i]];
      if (fault === undefined || !isEqual(fieldOf(value, 'nodes'), [fault.node])) return true;
      return (
        fault.fromNs > timeNs ||
        fault.untilNs! < stop!.timeNs ||
        fieldOf(fieldOf(stop!.value, 'effect'), 'count') !== fault.lost
      );
    });
  }),
  'Not healed': ofReport(({ faults }) => faults.some(({ untilNs }) => untilNs === null)),
  'Wrong verdict': ({ last }) => fieldOf<boolean>(last.output, 'verdict') !== !fieldOf(last.value, 'lies'),
  'Not reproducible': ({ named: [first], last }) =>
    isEqual(first!.value, last.value) &&
    !isEqual(
      { ...Object(first!.output), node: 0, number: 0 },
      { ...Object(last.output), node: 0, number: 0 },
    ),
  'Record lost': ({ named: [first], last }) => last.f === 'recall' && !isEqual(first!.output, last.output),
  'No report': ({ last }) => !Array.isArray(fieldOf(last.output, 'history')),
};

/** No two of these checkers share a headline. */
export const SERVICES: Claims = { ...LIVENESS, ...JOBS, ...OPERATORS, ...SCHEDULES, ...HARNESSES };
