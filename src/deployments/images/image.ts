/** A container image, as the simulator needs it. */
import type { ImageFiles } from '../../sim/kernel/containers/spec.ts';

/** The `config` object of the OCI image specification, with Docker's `Healthcheck` and `Shell`. */
export interface ImageConfig {
  readonly Entrypoint?: readonly string[] | null;
  readonly Cmd?: readonly string[] | null;
  readonly Env?: readonly string[] | null;
  readonly User?: string;
  readonly WorkingDir?: string;
  readonly StopSignal?: string;
  readonly Shell?: readonly string[] | null;
  readonly Volumes?: Readonly<Record<string, unknown>> | null;
  readonly ExposedPorts?: Readonly<Record<string, unknown>> | null;
  /** The health check's durations are in nanoseconds. */
  readonly Healthcheck?: {
    readonly Test?: readonly string[] | null;
    readonly Interval?: number;
    readonly Timeout?: number;
    readonly StartPeriod?: number;
    readonly Retries?: number;
  } | null;
}

export interface Image extends ImageFiles {
  readonly config: ImageConfig;
}
