/**
 * The variables that a server inherits from the process that starts it. A shell may export `DATABASE_URL` or
 * `DATA_DIR`, with which the server would apply the test's operations to real data.
 */
import type { ServerSpec } from './spec.ts';

/** These variables locate programs and libraries, or describe the user and the locale. None locates data. */
const NEEDED_TO_RUN: ReadonlySet<string> = new Set(
  `PATH HOME USER LOGNAME SHELL TMPDIR TZ TZDIR LANG LANGUAGE LOCALE_ARCHIVE
  LD_LIBRARY_PATH DYLD_LIBRARY_PATH DYLD_FALLBACK_LIBRARY_PATH NIX_LD NIX_LD_LIBRARY_PATH
  SSL_CERT_FILE SSL_CERT_DIR NODE_EXTRA_CA_CERTS
  NODE_PATH NVM_DIR NODENV_ROOT NODENV_VERSION VOLTA_HOME FNM_DIR BUN_INSTALL DENO_DIR
  PYTHONPATH PYTHONHOME PYTHONUSERBASE VIRTUAL_ENV CONDA_PREFIX PYENV_ROOT PYENV_VERSION
  JAVA_HOME CLASSPATH SDKMAN_DIR GOROOT GOPATH GOCACHE GOMODCACHE GOTOOLCHAIN
  CARGO_HOME RUSTUP_HOME RUSTUP_TOOLCHAIN GEM_HOME GEM_PATH RUBYLIB RBENV_ROOT RBENV_VERSION
  DOTNET_ROOT PERL5LIB ERL_LIBS ASDF_DIR ASDF_DATA_DIR MISE_DATA_DIR`.split(/\s+/),
);
/** The categories of the locale, and the versions that a shell has selected in asdf or mise. */
const NEEDED_PATTERN = /^(LC_[A-Z]+|(ASDF|MISE)_\w+_VERSION)$/;

export function inheritedEnvironment({ inherits }: Pick<ServerSpec, 'inherits'>): NodeJS.ProcessEnv {
  if (inherits === 'all') return process.env;
  return Object.fromEntries(
    Object.entries(process.env).filter(([name]) => NEEDED_TO_RUN.has(name) || NEEDED_PATTERN.test(name)),
  );
}
