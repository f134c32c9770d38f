/** The progress stream of a build or a pull. The engine reports a failure in it, after the status 200. */
import type { Engine } from './engine.ts';

/** One message of the stream. */
export interface ProgressMessage {
  readonly stream?: string;
  readonly errorDetail?: { readonly message?: string };
  /** Deprecated in favor of `errorDetail`; some engines send only this field. */
  readonly error?: string;
}

export function progressMessages(engine: Engine, stream: NodeJS.ReadableStream): Promise<ProgressMessage[]> {
  return new Promise((resolve, reject) => {
    engine.modem.followProgress(stream, (error, all) => (error ? reject(error) : resolve(all)));
  });
}

export function failureIn(messages: readonly ProgressMessage[]): string | undefined {
  const failed = messages.find(({ errorDetail, error }) => errorDetail !== undefined || error !== undefined);
  return failed && (failed.errorDetail?.message ?? failed.error ?? 'no reason given');
}
