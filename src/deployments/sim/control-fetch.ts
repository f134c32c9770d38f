/** Sends the HTTP requests of code outside the simulation as the control program. */
import type { NodeProgram } from '../../runtimes/node/program.ts';

/** The response is complete, because its reader could not wait for more of it. */
export function controlFetch(control: NodeProgram): typeof fetch {
  return (input, init) => {
    // The control program's listeners must run in its own turns.
    const own = new AbortController();
    const signal = init?.signal ?? (input instanceof Request ? input.signal : undefined);
    const abort = (): void => void control.later(0, () => own.abort(signal!.reason));
    if (signal?.aborted) abort();
    else signal?.addEventListener('abort', abort);
    const send = async (): Promise<Response> => {
      const response = await (control.globals.fetch as typeof fetch)(input, { ...init, signal: own.signal });
      const complete = new Response(response.body && (await response.arrayBuffer()), response);
      return Object.defineProperty(complete, 'url', { value: response.url });
    };
    return new Promise((resolve) => {
      control.later(0, () => resolve(send().finally(() => signal?.removeEventListener('abort', abort))));
    });
  };
}
