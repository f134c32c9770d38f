/** The settings that Compose projects and Kubernetes manifests have in common. */
import { secondsOf } from '../core/schema.ts';
import type { Setting } from '../core/setting.ts';
import { type ProjectKind, traitsOf } from '../target/kinds.ts';

const START_TIMEOUT_S = 120;
export const EGRESS = ['allow', 'block'] as const;

/** The defaults that the user's files give. */
export interface StartOptions {
  readonly startTimeoutS?: number | string | undefined;
  readonly waitForSetup?: boolean | undefined;
  readonly egress?: (typeof EGRESS)[number] | undefined;
}

export function projectSettings(kind: ProjectKind, options: StartOptions): Record<string, Setting> {
  const { startTimeoutS = START_TIMEOUT_S, waitForSetup, egress = 'allow' } = options;
  const { noun } = traitsOf({ kind });
  return {
    startTimeoutS: {
      doc: `Seconds for all ${noun}s to become healthy.`,
      default: secondsOf(startTimeoutS),
      min: 1,
    },
    waitForSetup: {
      doc: `Whether the load also waits for a ${noun} to report antithesis_setup.`,
      default: waitForSetup ? 'yes' : 'no',
      choices: ['no', 'yes'],
    },
    egress: {
      doc: `Whether ${noun}s may connect to hosts outside the run.`,
      default: egress,
      choices: EGRESS,
    },
    template: { doc: 'The test template to run. If empty, the seed selects one.', default: '' },
  };
}
