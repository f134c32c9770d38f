/** The title of an exported finding: what went wrong, under which fault, and with which software. */
import type { FaultTraits, FaultVariant } from '../core/faults/fault-kind.ts';
import type { AnomalySeverity } from '../core/verdict/anomaly-traits.ts';
import { type Finding, isLibrary, KEY_PACKAGES_MAX, type Version } from '../views/finding.ts';
import { faultNouns } from '../views/suite-failure.ts';
import { plural } from './format.ts';

const OUTCOMES: Readonly<Record<AnomalySeverity, string>> = {
  crash: 'A process exits',
  loss: 'An operation that was acknowledged to its client is lost',
  inconsistency: 'Results are inconsistent',
  duplication: 'An operation takes effect twice',
  internal: 'An internal error occurs',
  liveness: 'The system fails to make progress',
};
/** Any other variant does the same as the kind of that name. */
const STEP_VARIANTS: Readonly<Partial<Record<FaultVariant, string>>> = {
  hold: 'a delayed message',
  close: 'a closed connection',
  cut: 'a truncated reply',
};
const LIBRARY_NOUNS: Readonly<Partial<Record<Version['source'], string>>> = {
  npm: 'npm package',
  pip: 'Python package',
  gem: 'Ruby gem',
};

export type TitleData = Pick<Finding, 'severity' | 'faults' | 'shrunkNodeCount' | 'keyPackages' | 'versions'>;

export function findingTitle(finding: TitleData): string {
  const faults = [...new Set(finding.faults.map(faultName))];
  const situation =
    faults.length === 0
      ? noFaultText(finding)
      : `after ${faults.length <= 2 ? faults.join(' and ') : 'several faults'}`;
  const software = namedSoftware(finding);
  const title = `${OUTCOMES[finding.severity]} ${situation}`;
  return software.length === 0 ? title : `${title}, with ${softwareText(software)}`;
}

/** A smaller cluster may fail by itself, for example without a quorum, where the original needs a fault. */
function noFaultText({ shrunkNodeCount }: TitleData): string {
  return `${shrunkNodeCount === undefined ? '' : `on ${plural(shrunkNodeCount, 'node')} `}without any fault`;
}

/** A client library often has the name of its server, so the text says what kind of package it is. */
function softwareText(software: readonly Version[]): string {
  const groups = [...new Set(software.map(({ source }) => source))].map((source) => {
    const group = software.filter((each) => each.source === source);
    const names = group
      .map(({ name, version }) => (source === 'program' ? name : `${name} ${version}`))
      .join(', ');
    const noun = LIBRARY_NOUNS[source];
    return noun === undefined ? names : `the ${noun}${group.length > 1 ? 's' : ''} ${names}`;
  });
  return groups.join(' and ');
}

function faultName({ kind, variant = 'reset' }: FaultTraits): string {
  if (kind === undefined) return 'a fault';
  // Each kind has the name of its bundled nemesis.
  return kind === 'step' ? (STEP_VARIANTS[variant] ?? faultNouns([variant])) : faultNouns([kind]);
}

/** Among several programs, nothing says which one matters. */
function namedSoftware({ keyPackages, versions }: TitleData): readonly Version[] {
  if (keyPackages.length > 0) return keyPackages.length <= KEY_PACKAGES_MAX ? keyPackages : [];
  const programs = versions.filter((each) => each.source !== 'runtime' && !isLibrary(each));
  return programs.length === 1 ? programs : [];
}
