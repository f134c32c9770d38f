/** Evaluates the clients and hooks of a project again, so that they use the simulated network and time. */
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type * as Described from '../../../clients/described-client.ts';
import type { NodeProgram } from '../../../runtimes/node/program.ts';
import type { ClientDescription } from '../../../target/client-description.ts';
import type { ComposeTarget } from '../../../target/compose-target.ts';
import { isClientDescription } from '../../../target/described-client.ts';
import type { ServerTarget } from '../../../target/server-target.ts';
import { composeTarget } from '../../compose/stack.ts';
import type { ClusterSpec } from '../../deployment.ts';

const DESCRIBED = fileURLToPath(
  new URL(`../../../clients/described-client${path.extname(import.meta.url)}`, import.meta.url),
);

type Given = ComposeTarget<ClientDescription>;
type Exported = Given & { readonly default?: Given };

/** Runs as the control program. The client of `test-commands` is left to the caller. */
export async function loadProjectTarget(spec: ClusterSpec, control: NodeProgram): Promise<ServerTarget> {
  const target = composeTarget(spec.target);
  const { inFile, ports, hasModule } = target.stack.clients;
  const load = (file: string): Promise<unknown> =>
    control.loader.import(pathToFileURL(file).href, spec.targetPath);
  const exported = hasModule ? ((await load(spec.targetPath)) as { default: Exported }).default : undefined;
  const { setUp, role, clients: inModule = {} } = exported?.default ?? exported ?? {};
  const all = { ...inFile, ...inModule };
  const described = Object.values(all).some(isClientDescription)
    ? ((await load(DESCRIBED)) as typeof Described)
    : undefined;
  const clients =
    described?.resolveClients(all, (node) => ports[node.role!]!) ?? (all as ServerTarget['clients']);
  return { ...target, ...(setUp && { setUp }), ...(role && { role }), clients };
}
