/** The settings that Compose projects and Kubernetes manifests have in common. */
import { secondsOf } from '../core/schema.ts';
import type { Setting } from '../core/setting.ts';
import { type ProjectKind, traitsOf } from '../target/kinds.ts';

const START_TIMEOUT_S = 120;

/** The defaults that the user's files give. */
export interface StartOptions {
  readonly startTimeoutS?: number | string | undefined;
  readonly waitForSetup?: boolean | undefined;
}

export function projectSettings(kind: ProjectKind, options: StartOptions): Record<string, Setting> {
  const { startTimeoutS = START_TIMEOUT_S, waitForSetup } = options;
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
    template: { doc: 'The test template to run. If empty, the seed selects one.', default: '' },
  };
}
