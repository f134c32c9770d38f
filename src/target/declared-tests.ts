/** The field `tests` of a target file after loading. It takes the place of the client of `test-commands`. */
import type { ServerNode } from './server-target.ts';

export interface DeclaredTests {
  /** The command as the user wrote it. */
  readonly text: string;
  /** The command with the addresses of this node. */
  argv(node: ServerNode): readonly string[];
}

export function declaredTests(
  { clients }: { readonly clients: Readonly<Record<string, unknown>> },
  workload: string,
): DeclaredTests | undefined {
  return (clients[workload] as { readonly tests?: DeclaredTests } | undefined)?.tests;
}
