/**
 * The layering rules. A file belongs to the first layer whose pattern matches, and may import only its own
 * layer and the layers listed for it. Type imports count too.
 *
 * Plug-ins may import the SDK (`src/index.ts` or `src/server-sdk.ts`) and, along targets → workloads →
 * checkers, each other's public file (`NAME.ts`, `NAME/index.ts` or a target's `system.ts`). A directory
 * without an index is shared by all plug-ins of its kind.
 */
import { type Import, importsOf, resolved } from './imports.ts';
import type { Project, Source, Violation } from './project.ts';

interface Layer {
  readonly name: string;
  readonly files: RegExp;
  /** The other layers that it may import. */
  readonly imports: readonly string[];
}

const ENV = ['core', 'env', 'target'];
const DEPLOYMENTS = [
  ...ENV,
  'sim',
  'kernel',
  'protocols',
  'runtimes',
  'sim-env',
  'node',
  'native',
  'maelstrom',
  'real',
  'clients',
  'roles',
  'cache',
];
const ENGINE = [...ENV, 'views', 'text', 'store', 'formats', 'rca', 'catalog', 'run'];

export const LAYERS: readonly Layer[] = [
  {
    name: 'checkers-api',
    files: /^src\/api\/checkers[./]/,
    imports: ['core', 'views', 'store', 'formats', 'run'],
  },
  { name: 'sdk', files: /^src\/(index|server-sdk)\.ts$/, imports: [...ENV, 'views', 'roles', 'clients'] },
  { name: 'roles', files: /^src\/roles\//, imports: [...ENV, 'inputs'] },
  { name: 'sdk-api', files: /^src\/api\/sdk\.ts$/, imports: ['sdk'] },
  { name: 'core', files: /^src\/core\//, imports: [] },
  { name: 'inputs', files: /^src\/input-files\.ts$/, imports: [] },
  { name: 'cache', files: /^src\/cache-directory\.ts$/, imports: [] },
  { name: 'startup', files: /^src\/startup[./]/, imports: ['cache'] },
  { name: 'views', files: /^src\/views\//, imports: ['core'] },
  { name: 'protocols', files: /^src\/protocols\//, imports: ['core'] },
  { name: 'kernel', files: /^src\/sim\/kernel\//, imports: ['core', 'sim'] },
  { name: 'sim', files: /^src\/sim\//, imports: ENV },
  { name: 'runtimes', files: /^src\/runtimes\/[^/]+$/, imports: ['core', 'sim', 'kernel'] },
  { name: 'sim-env', files: /^src\/runtimes\/env\//, imports: [...ENV, 'sim'] },
  {
    name: 'node',
    files: /^src\/runtimes\/node\//,
    imports: [...ENV, 'sim', 'kernel', 'runtimes', 'real', 'inputs'],
  },
  { name: 'native', files: /^src\/runtimes\/native\//, imports: ['core', 'sim', 'kernel', 'runtimes'] },
  { name: 'maelstrom', files: /^src\/runtimes\/maelstrom\//, imports: ENV },
  { name: 'target', files: /^src\/target\//, imports: ['core', 'env'] },
  { name: 'clients', files: /^src\/clients\//, imports: ['core', 'target', 'inputs'] },
  { name: 'real', files: /^src\/env\/real\//, imports: ENV },
  { name: 'env', files: /^src\/env\//, imports: ['core'] },
  { name: 'deployments', files: /^src\/deployments\//, imports: [...DEPLOYMENTS, 'clients'] },
  { name: 'store', files: /^src\/store\//, imports: ['core', 'views'] },
  { name: 'formats', files: /^src\/formats\//, imports: ['core', 'store'] },
  { name: 'serve', files: /^src\/serve\//, imports: ['core', 'views', 'store'] },
  { name: 'rca', files: /^src\/rca[./]/, imports: ['core', 'views', 'protocols'] },
  {
    name: 'catalog',
    files: /^src\/catalog[./]/,
    imports: [...ENV, 'views', 'maelstrom', 'deployments', 'clients', 'roles', 'inputs'],
  },
  {
    name: 'run',
    files: /^src\/run[./]/,
    imports: [...DEPLOYMENTS, 'deployments', 'catalog', 'inputs'],
  },
  { name: 'host', files: /^src\/host[./]/, imports: [...ENV, 'real', 'catalog', 'startup'] },
  { name: 'text', files: /^src\/text\//, imports: ['core', 'views', 'rca'] },
  { name: 'engine', files: /^src\/engine\//, imports: [...ENGINE, 'node', 'startup'] },
  { name: 'api', files: /^src\/api\//, imports: [...ENGINE, 'engine'] },
  {
    name: 'cli',
    files: /^src\/cli[./]/,
    imports: [
      ...ENGINE,
      'engine',
      'real',
      'maelstrom',
      'deployments',
      'clients',
      'serve',
      'inputs',
      'runtimes',
      'cache',
      'startup',
    ],
  },
];

/** Within the layer `deployments`: the directories that each of these may not import. */
const SEPARATE_DEPLOYMENTS: Readonly<Record<string, readonly string[]>> = {
  project: ['compose', 'docker', 'kubernetes', 'sim'],
  kubernetes: ['compose'],
  compose: ['kubernetes'],
};

/** Kinds of plug-ins, with the kinds whose public files they may import. */
const PLUG_INS: Readonly<Record<string, readonly string[]>> = {
  targets: ['targets', 'workloads', 'checkers'],
  workloads: ['workloads', 'checkers'],
  checkers: ['checkers'],
  nemeses: ['nemeses'],
  reports: ['reports'],
};

const SDK = 'src/index.ts';
const SERVER_SDK = 'src/server-sdk.ts';
const THIRD_PARTY_TARGET = /^targets\/external\//;
/** The files of bundled targets that only the simulator loads. */
const HAS_MONITORS = /^targets\/(?!external\/)[^/]+\/(index\.ts$|invariants[./])/;
/** A target's own entry points for a real Kubernetes cluster. Like `src/host`, they construct an `Env`. */
export const IN_PODS: RegExp = /^targets\/operator\/kubernetes\//;
/** These files are public too. Real nodes need them, and a plug-in's public file would load valibot. */
const PUBLIC_FOR_NODES = [
  'checkers/crdt/types.ts',
  'checkers/linearizable/checker.ts',
  'checkers/testimony/report.ts',
  'workloads/shared/sequence-positions.ts',
];

export function layering(project: Project): Violation[] {
  return project.code
    .filter((source) => !isFree(source))
    .flatMap((source) => {
      const home = homeOf(source.path);
      if (home === undefined) return [homeless(source)];
      return importsOf(source).flatMap((each) => violationsIn(source, each, project));
    });
}

/** Tests, benchmarks and scripts outside the product may import anything. */
function isFree(source: Source): boolean {
  return source.isTest || !/^(src|targets|workloads|checkers|nemeses|reports)\//.test(source.path);
}

function homeOf(file: string): string | undefined {
  const kind = kindOf(file);
  return kind in PLUG_INS ? kind : LAYERS.find((layer) => layer.files.test(file))?.name;
}

function kindOf(file: string): string {
  return file.split('/')[0]!;
}

function homeless(source: Source): Violation {
  const problem = 'belongs to no layer';
  return {
    file: source.path,
    line: 0,
    problem,
    fix: 'Move it, or add a layer to test/architecture/layers.ts',
  };
}

function violationsIn(source: Source, each: Import, project: Project): Violation[] {
  const target = resolved(source, each.specifier);
  if (target === undefined || each.kind === 'url') return [];
  const problem = slowImportProblem(source.path, target, each) ?? problemOf(source, target, project);
  if (problem === undefined) return [];
  return [{ file: source.path, line: each.line, ...problem }];
}

type Problem = Pick<Violation, 'problem' | 'fix'>;

function slowImportProblem(file: string, target: string, { kind }: Import): Problem | undefined {
  if (!THIRD_PARTY_TARGET.test(file) || target !== SDK || kind === 'type') return undefined;
  return {
    problem: `imports values from ${SDK}: every simulated run would load the whole SDK`,
    fix: `Import them from ${SERVER_SDK}`,
  };
}

function problemOf(source: Source, target: string, project: Project): Problem | undefined {
  const imported = project.sources.get(target);
  if (imported === undefined) {
    const fix = 'Imports name an existing file, with its extension';
    return { problem: `imports ${target}, which is not there`, fix };
  }
  if (imported.isTest) {
    const fix = 'Only tests import tests; move what both need out of it';
    return { problem: `imports the test file ${target}`, fix };
  }
  const kind = kindOf(source.path);
  if (kind in PLUG_INS) return plugInProblem(source.path, target, project);
  return layerProblem(source.path, target) ?? deploymentProblem(source.path, target);
}

function deploymentProblem(file: string, target: string): Problem | undefined {
  const [own = '', other = ''] = [file, target].map((path) => /^src\/deployments\/([^./]+)/.exec(path)?.[1]);
  if (!SEPARATE_DEPLOYMENTS[own]?.includes(other)) return undefined;
  return {
    problem: `imports ${target}: deployments/${own} may not import deployments/${other}`,
    fix: 'Move what the deployments share into src/deployments/project, and pass the rest in as a driver',
  };
}

function layerProblem(file: string, target: string): Problem | undefined {
  const own = homeOf(file);
  const other = homeOf(target);
  // `faultline/checkers` is the one part of src that imports plug-ins statically.
  if (own === 'checkers-api' && target.startsWith('checkers/')) return undefined;
  const { imports } = LAYERS.find((layer) => layer.name === own)!;
  if (other !== undefined && (other === own || imports.includes(other))) return undefined;
  const allowed = imports.length === 0 ? 'nothing but itself' : imports.join(', ');
  return {
    problem: `imports ${target}: ${own} may not import ${other ?? 'what is outside of src'}`,
    fix: `The layer ${own} may import ${allowed}; pass the thing in as an argument, or move the code`,
  };
}

function plugInProblem(file: string, target: string, project: Project): Problem | undefined {
  if (target === SDK || (target === SERVER_SDK && THIRD_PARTY_TARGET.test(file))) return undefined;
  if (IN_PODS.test(file) && ['real', 'host'].includes(homeOf(target) ?? '')) return undefined;
  const [own, other] = [kindOf(file), kindOf(target)];
  if (!(other in PLUG_INS)) {
    const fix = `Export what you need from ${SDK}, or do without it`;
    return { problem: `imports ${target}: a plug-in sees nothing of src but ${SDK}`, fix };
  }
  if (!PLUG_INS[own]!.includes(other)) {
    const fix = `The order is targets → workloads → checkers; ${own} may import ${PLUG_INS[own]!.join(', ')}`;
    return { problem: `imports ${target}: ${own} may not import ${other}`, fix };
  }
  if (own === 'targets' && HAS_MONITORS.test(target) && !HAS_MONITORS.test(file)) {
    const fix = "Import a target's system.ts, or move the code out of invariants";
    return { problem: `imports ${target}: real nodes would load monitors`, fix };
  }
  if (isWithinReach(file, target, project) || PUBLIC_FOR_NODES.includes(target)) return undefined;
  const fix = 'Import its public file, and export there what you need';
  return { problem: `imports ${target}, which is the inside of another plug-in`, fix };
}

/** The same plug-in, a public file, or a directory shared by its kind. */
function isWithinReach(file: string, target: string, project: Project): boolean {
  const [kind, unit, ...rest] = target.split('/');
  const publicFiles = kind === 'targets' ? ['index.ts', 'system.ts'] : ['index.ts'];
  const isPublic = rest.length === 0 || (rest.length === 1 && publicFiles.includes(rest[0]!));
  const isShared = kind === kindOf(file) && !project.has(`${kind}/${unit}/index.ts`);
  return isPublic || isShared || file.startsWith(`${kind}/${unit}/`);
}
