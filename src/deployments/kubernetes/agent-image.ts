/** Checks that the image named by `--agent-image` has the same faultline as the control process. */
import { text } from 'node:stream/consumers';
import { BadInputError } from '../../core/errors.ts';
import { quoted } from '../../core/escaping/shell-word.ts';
import { inImage } from '../docker/image.ts';
import type { BackendSpec } from '../linux/backend.ts';
import { type CodeIdentity, codeIdentity } from '../linux/compiled-files.ts';
import { ROOT } from '../linux/paths.ts';
import type { RunNamespace } from './namespace.ts';
import { AGENT_CONTAINER } from './own-pods.ts';

const IDENTIFY = inImage(new URL('./identify-process.ts', import.meta.url));

/** The commands that build the node image of this installation, and push it. */
export function buildAdvice(image: string): string {
  const [name, root] = [quoted(image), quoted(ROOT.replace(/\/$/, ''))];
  return `docker build --target node -t ${name} -f ${root}/docker/Dockerfile ${root} && docker push ${name}`;
}

/** `pod` runs the image. Throws `BadInputError` if the image has another version, or no faultline. */
export async function checkAgentImage(
  namespace: RunNamespace,
  spec: BackendSpec,
  pod: string,
): Promise<void> {
  const { output } = await namespace.exec({ pod, container: AGENT_CONTAINER, command: ['node', IDENTIFY] });
  const own = codeIdentity();
  const found = parsed(await text(output));
  const image = spec.kubernetes!.agentImage!;
  const advice = `build and push it under a new tag: ${buildAdvice('NAME:TAG')}`;
  if (found?.version !== own.version)
    throw new BadInputError(
      'no-image',
      `the image "${image}" (--agent-image) is not the node image of faultline ${own.version}; ${advice}`,
    );
  if (found.hash !== own.hash)
    spec.onNote?.(`the pods run the code in "${image}", which differs from this installation's; ${advice}`);
}

function parsed(output: string): CodeIdentity | undefined {
  try {
    return JSON.parse(output) as CodeIdentity;
  } catch {
    return undefined;
  }
}
