/** The title of an exported finding: what went wrong, under which fault, and with which software. */
import type { FaultKind, FaultTraits, FaultVariant } from '../core/faults/fault-kind.ts';
import type { AnomalySeverity } from '../core/verdict/anomaly-traits.ts';
import { type Finding, isLibrary, type Version } from '../views/finding.ts';

/** A longer list would not tell the reader where to look. */
const NAMED_MAX = 3;

const OUTCOMES: Readonly<Record<AnomalySeverity, string>> = {
  crash: 'A process exits',
  loss: 'An acknowledged operation is lost',
  inconsistency: 'Results are inconsistent',
  duplication: 'An operation takes effect twice',
  internal: 'An internal error occurs',
  liveness: 'The system fails to make progress',
};
const KINDS: Readonly<Partial<Record<FaultKind, string>>> = {
  partition: 'a network partition',
  reset: 'a connection reset',
  drop: 'a dropped connection',
  kill: 'a kill',
  pause: 'a pause',
  restart: 'a restart',
  power: 'a power failure',
};
const STEP_VARIANTS: Readonly<Partial<Record<FaultVariant, string>>> = {
  reset: 'a connection reset',
  hold: 'a delayed message',
  pause: 'a pause',
  kill: 'a kill',
  close: 'a closed connection',
  cut: 'a truncated reply',
};

export type TitleData = Pick<Finding, 'severity' | 'faults' | 'keyPackages' | 'versions'>;

export function findingTitle(finding: TitleData): string {
  const faults = [...new Set(finding.faults.map(faultName))];
  const situation =
    faults.length === 0
      ? 'without any fault'
      : `after ${faults.length <= 2 ? faults.join(' and ') : 'several faults'}`;
  const software = namedSoftware(finding).map(({ name, version, source }) =>
    source === 'program' ? name : `${name} ${version}`,
  );
  const title = `${OUTCOMES[finding.severity]} ${situation}`;
  return software.length === 0 ? title : `${title}, with ${software.join(', ')}`;
}

function faultName({ kind, variant }: FaultTraits): string {
  if (kind === undefined) return 'a fault';
  const name = kind === 'step' ? STEP_VARIANTS[variant ?? 'reset'] : KINDS[kind];
  return name ?? `a fault of the kind "${kind}"`;
}

/** Among several programs, nothing says which one matters. */
function namedSoftware({ keyPackages, versions }: TitleData): readonly Version[] {
  if (keyPackages.length > 0) return keyPackages.length <= NAMED_MAX ? keyPackages : [];
  const programs = versions.filter((each) => each.source !== 'runtime' && !isLibrary(each));
  return programs.length === 1 ? programs : [];
}
