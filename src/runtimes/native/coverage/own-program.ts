/** Guesses whether the user has built a program. A list of the unused functions of others helps few users. */
import { existsSync } from 'node:fs';
import path from 'node:path';

const SYSTEM = /^\/(usr(?!\/(local\/)?src\/)|s?bin|lib\w*|opt|nix|gnu|snap|home\/linuxbrew)\//;
const PACKAGES = /\/(node_modules|site-packages|\.(asdf|nvm|pyenv|rbenv|rustup|sdkman))\//;
const INTERPRETER =
  /^((ba|da|a|z)?sh|busybox|node|bun|deno|python|pypy|ruby|perl|php|lua(jit)?|java|dotnet|beam\.smp)[\d.]*$/;

/** `file` is a real path. A project may itself lie in a directory of the system. */
export function isOwnProgram(file: string, projects: readonly string[]): boolean {
  const isInProject = projects.some((project) => file.startsWith(`${project}/`));
  if ((SYSTEM.test(file) && !isInProject) || PACKAGES.test(file)) return false;
  return !INTERPRETER.test(path.basename(file)) && !existsSync(path.join(file, '../../conda-meta'));
}
