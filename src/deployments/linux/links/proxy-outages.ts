/** The agent's part of proxy outages: it accepts connections in place of their server, and ends them. */
import type { ConnectionEnding, ProxyOutage } from '../../../core/faults/proxy-outage.ts';
import type { Flow } from '../network/protocol.ts';
import type { InterceptedConnection } from './intercepted-connection.ts';

export class ProxyOutages {
  #outages: { readonly flow: Flow; readonly outage: ProxyOutage }[] = [];
  readonly #accepted = new Map<InterceptedConnection, ConnectionEnding>();
  #acceptedCount = 0;

  begin(flows: readonly Flow[], outage: ProxyOutage): void {
    this.#outages.push(...flows.map((flow) => ({ flow, outage })));
  }

  /** Ends an established connection if an outage covers it, and returns whether one does. */
  endIfCovered(connection: InterceptedConnection): boolean {
    const outage = this.#outageOn(connection.flow);
    if (outage !== undefined) connection.end(outageEnding(outage));
    return outage !== undefined;
  }

  acceptIfCovered(connection: InterceptedConnection): void {
    const outage = this.#outageOn(connection.flow);
    if (outage === undefined) return;
    connection.acceptSilently();
    this.#acceptedCount++;
    this.#accepted.set(connection, outageEnding(outage));
    if (outage.mode !== 'silent') setTimeout(() => this.#end(connection), outage.closeAfterMs ?? 0);
  }

  /** A real proxy times its silent connections out, so these end with the outage. */
  heal(): void {
    this.#outages = [];
    for (const connection of this.#accepted.keys()) this.#end(connection);
  }

  /** Returns the number of connections that were accepted since the last call. */
  takeCount(): number {
    const count = this.#acceptedCount;
    this.#acceptedCount = 0;
    return count;
  }

  #end(connection: InterceptedConnection): void {
    const ending = this.#accepted.get(connection);
    this.#accepted.delete(connection);
    if (ending !== undefined) connection.end(ending);
  }

  #outageOn({ peer, direction, port }: Flow): ProxyOutage | undefined {
    return this.#outages.find(
      ({ flow }) => flow.peer === peer && flow.direction === direction && (flow.port ?? port) === port,
    )?.outage;
  }
}

function outageEnding({ mode }: ProxyOutage): ConnectionEnding {
  return mode === 'reset' ? 'reset' : 'close';
}
