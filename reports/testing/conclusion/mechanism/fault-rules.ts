/** The phrases that name faults, and the rule that a fully shrunk run names all of its faults. */
import type { FaultRecord } from '../../../../src/index.ts';
import { isTime } from '../../plain-ops.ts';
import { hitsDescribedBy, stepHitsOf } from '../step-fault-oracle.ts';
import type { PlainRun } from './plain-run.ts';
import { isAt, type Rule, rule } from './reading.ts';

/** The nemesis of each name of a fault. */
const NEMESES: Readonly<Record<string, string>> = {
  'power failure': 'power',
  'crash point set': 'crash-point',
  'connection reset': 'reset',
  'connection resets': 'reset',
  'packet loss': 'drop',
  'proxy outage': 'proxy',
  'full disk': 'disk-full',
  'disk error': 'disk-error',
};
const STEP_FAULTS: Readonly<Record<string, string>> = {
  'connection reset': 'reset-step',
  'connection close': 'close-step',
  'partial reply': 'cut-step',
  delay: 'hold-step',
  pause: 'pause-step',
  kill: 'kill-step',
};
/** The only effects that a packet fault of each name may have. */
const PACKET_EFFECTS: Readonly<Record<string, RegExp>> = {
  'packet delay': /^(delayMs|jitterMs)$/,
  'packet loss': /^lossRatio$/,
  'packet disruption': /./,
};

interface Parameters {
  readonly shape?: Readonly<Record<string, number>>;
  readonly links?: readonly (readonly string[])[];
}

function parametersOf({ f, atMs }: FaultRecord, { record }: PlainRun): Parameters {
  const injection = [...record.history].find(
    (op) => op.type === 'invoke' && op.f === f && op.timeNs / 1e6 === atMs,
  );
  return Object(injection?.value);
}

function hasName(fault: FaultRecord, name: string, run: PlainRun): boolean {
  if (fault.nemesis !== 'packet') return fault.nemesis === (NEMESES[name] ?? name.replace(/^a | fault$/, ''));
  const effects = Object.entries(parametersOf(fault, run).shape ?? {}).filter(([, size]) => size > 0);
  return name in PACKET_EFFECTS && effects.every(([effect]) => PACKET_EFFECTS[name]!.test(effect));
}

/** The crashes of the fault's nodes while it was active. */
function crashesOf({ nodes, atMs, untilMs }: FaultRecord, run: PlainRun): { node: string; at: number }[] {
  return nodes
    .flatMap((node) => run.crashes(node).map(({ at }) => ({ node, at })))
    .filter(({ at }) => run.msAt(at) >= atMs && run.msAt(at) <= (untilMs ?? Infinity));
}

/** `text` is such as `the pause of db at 0.500 s`. */
function describes(text: string, fault: FaultRecord, run: PlainRun): boolean {
  const [hit] = stepHitsOf(fault);
  if (hit !== undefined) {
    const [, kind, node, step, at] = /^the (.+?) at (\S+)'s "(.*?)…?" at (\S+ s)$/.exec(text) ?? [];
    const isSame = STEP_FAULTS[kind!] === fault.f && node === hit.node && hit.step.startsWith(step!);
    return isSame && isTime(at!, hit.atMs / 1000);
  }
  const [, name, victims, time] = /^the (.+?) (?:of|on) (.+?) at (\d+\.\d{3} s)$/.exec(text) ?? [];
  if (name === undefined) return false;
  if (name === 'crash')
    return crashesOf(fault, run).some(({ node, at }) => node === victims && isAt(time!, at, run));
  const { links } = parametersOf(fault, run);
  const forms = links
    ? [links.map((link) => link.join(' → ')).join(', '), `${links.length} links`]
    : [fault.nodes.join(', ') || 'the cluster'];
  return hasName(fault, name, run) && forms.includes(victims!) && isTime(time!, fault.atMs / 1000);
}

/** Faults of one nemesis can be told apart only by their times, so the text must have a time of each. */
export function omittedFault(text: string, run: PlainRun): FaultRecord | undefined {
  const { faults, isMinimal } = run.record;
  if (!isMinimal || text.includes(`all ${faults.length} faults`)) return undefined;
  const times = text.match(/\d+\.\d{3} s/g) ?? [];
  const isDated = (fault: FaultRecord): boolean =>
    times.some(
      (time) =>
        isTime(time, (stepHitsOf(fault)[0] ?? fault).atMs / 1000) ||
        crashesOf(fault, run).some(({ at }) => isAt(time, at, run)),
    );
  return faults.find(
    (fault) => faults.some((other) => other !== fault && other.nemesis === fault.nemesis) && !isDated(fault),
  );
}

export const FAULT_RULES: readonly Rule[] = [
  rule(
    'during (?:a pause of <node>|(a partition|packet (?:delay|loss|disruption)|connection resets))',
    ([paused, name], { call, other, at, op }, run) => {
      const calls = [call, other].flatMap((each) => each ?? []);
      const ends = calls.flatMap(({ node, peer }) => [node, peer]);
      const fromMs = run.msAt(Math.min(at, op?.received ?? at, ...calls.map(({ sent }) => sent)));
      const untilMs = run.msAt(Math.max(at, ...calls.map((each) => run.endOf(each)?.confirmed ?? Infinity)));
      return run.record.faults.some(
        (fault) =>
          hasName(fault, paused ? 'pause' : name!, run) &&
          fault.nodes.some((node) => (paused ? node === paused : ends.includes(node))) &&
          fault.atMs <= untilMs &&
          (fault.untilMs ?? Infinity) >= fromMs,
      );
    },
  ),
  rule(
    'among the step faults, (.+? at (\\d+\\.\\d{3} s).*) \\(not confirmed as the cause\\)(?=\\.$)',
    ([clause, time], _, { record }) =>
      record.faults.some((fault) =>
        hitsDescribedBy(clause!, fault, record).some(({ atMs }) => isTime(time!, atMs / 1000)),
      ),
  ),
  rule(
    'the failure (?:also )?needs (?:all (\\d+) faults of this run|(the .+ s))(?=\\.$)',
    ([count, list], _, run) => {
      const { faults, isMinimal = false } = run.record;
      if (list === undefined) return isMinimal && Number(count) === faults.length;
      const names = list.split(/(?<=\d s)(?:,|,? and) /);
      return isMinimal && names.every((name) => faults.some((fault) => describes(name, fault, run)));
    },
  ),
  rule("the run's only fault is (the .+ s)(?=\\.$)", ([name], _, run) => {
    const { faults } = run.record;
    return faults.length === 1 && describes(name!, faults[0]!, run);
  }),
];
