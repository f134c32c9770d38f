/** Exports a failure for a maintainer: a report in Markdown, and the files that reproduce the failure. */
import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { parseEnv } from 'node:util';
import { EnvironmentMask } from '../../clients/environment-mask.ts';
import { isYamlFile } from '../../core/compose-files.ts';
import { BadInputError } from '../../core/errors.ts';
import { faultTraits } from '../../core/faults/fault-kind.ts';
import { maelstromCommandOf } from '../../core/maelstrom-command.ts';
import { shrunkNodeCountOf } from '../../core/scenario.ts';
import { anomalyTraits } from '../../core/verdict/anomaly-traits.ts';
import type { Provenance } from '../../core/verdict/run-result.ts';
import type { Context } from '../../engine/context.ts';
import { provenanceOf } from '../../engine/provenance.ts';
import { maskOf } from '../../run/mask.ts';
import { reproduceCommand } from '../../run/reproduce.ts';
import { anomaliesLike } from '../../run/trial.ts';
import { isWithin } from '../../store/contained-file.ts';
import { reproductionText } from '../../store/reproduction-file.ts';
import { FILES } from '../../store/run-directory.ts';
import { ancestors, modulesOf, portable, projectRoot } from '../../store/scenario-modules.ts';
import type { StoredRun } from '../../store/stored-run.ts';
import { installationOf } from '../../target/server-target.ts';
import { findingMarkdown } from '../../text/finding.ts';
import { displayPath } from '../../text/format.ts';
import { scheduleYaml } from '../../text/shrink-schedule.ts';
import type { CopiedFile, FileEdit, Finding, Version } from '../../views/finding.ts';
import { checkIsNew, copyReproduces, writeDirectory } from './directory.ts';
import { findInputs } from './inputs.ts';
import { npmDependencies, usedVersions } from './installations.ts';
import { keyPackages } from './key-packages.ts';
import { MachinePaths } from './machine-paths.ts';
import { installCommands, withoutOwnSources } from './manifests.ts';
import { type ProjectFile, ProjectFiles, REPORT_FILE } from './project-files.ts';
import { StandIns } from './stand-ins.ts';
import { readSubject, type Subject } from './subject.ts';

export interface FindingRequest {
  readonly stored: StoredRun;
  readonly dir: string;
  /** No file outside it is copied. Default: the current project. */
  readonly project?: string | undefined;
  readonly included: readonly string[];
  /** The files of `--module`. */
  readonly given: readonly string[];
}

export interface ExportedFinding extends Finding {
  /** The Markdown file. */
  readonly report: string;
  /** What the user should look at before sharing the directory. These may have paths of this machine. */
  readonly warnings: readonly string[];
}

export async function exportFinding(request: FindingRequest, context: Context): Promise<ExportedFinding> {
  const { stored, dir } = request;
  checkIsNew(dir);
  if (stored.result?.valid !== false)
    throw new BadInputError(
      'bad-option',
      `a finding needs an invalid run, and ${displayPath(stored.dir)} is not one`,
    );
  const subject = readSubject(stored, request.given, context);
  const { scenario, failure, shrunk } = subject;
  const project = realpathSync(existingPath(request.project ?? projectRoot(process.cwd())));
  const included = request.included.map(existingPath);
  const modules = modulesOf(scenario).map((name) => existingPath(maelstromCommandOf(name)?.program ?? name));
  const stray = [...modules, ...included].find((file) => !isWithin(project, file));
  if (stray !== undefined) throw new BadInputError('unsafe-path', outsideWarning(stray));

  const inputs = await findInputs(subject, context);
  const own = new ProjectFiles(project, inputs, included);
  const base = commonDirectory([...own.copied.keys(), ...own.installations, ...modules], project);
  const relative = (file: string): string => path.relative(base, file);
  const { generated, reproduce } = reproductionFiles(subject, base);
  const clash = [...generated.keys(), path.join(base, REPORT_FILE)].find((file) => own.copied.has(file));
  if (clash !== undefined)
    throw new BadInputError(
      'bad-option',
      `a finding has its own ${relative(clash)}; rename or move ${clash}`,
    );
  const originals = new Map([...own.copied, ...generated]);

  const texts = new Map<string, string>();
  for (const [file, { content }] of originals) if (typeof content === 'string') texts.set(file, content);
  const variables = [...own.environments.values()].flatMap((text) =>
    Object.entries(parseEnv(text) as Record<string, string>),
  );
  const masks = [maskOf(inputs.target, scenario.workload), new EnvironmentMask([], {}, variables)];
  const settings = Object.entries(scenario.settings).map(([name, { value }]) => ({
    file: path.join(base, shrunk ? FILES.shrunk : REPORT_FILE),
    name,
    value: String(value),
  }));
  const standIns = new StandIns(texts, masks, settings);
  const paths = new MachinePaths(base, inputs.native);
  const hasPlaceholders = (file: string): boolean =>
    inputs.target.kind === 'server' && isYamlFile(file) && file === path.resolve(scenario.target);
  const { files, copied } = editedFiles(originals, base, [
    ['sources', (text, file) => withoutOwnSources(file, text)],
    ['paths', (text, file) => paths.relocated(text, file, hasPlaceholders(file) ? '{dir}' : '.')],
    ['credentials', (text) => standIns.replaced(text)],
  ]);
  const names = [...files.keys()];
  // Without a manifest, npm would install into a parent directory.
  if (!files.has('package.json')) {
    files.set('package.json', { content: '{ "private": true }\n' });
    copied.push({ path: 'package.json', edits: [] });
  }

  const installations = [...own.installations].map(relative);
  const provenance = shrunk ? await provenanceOf(new Date()) : stored.result.provenance;
  const versions = usedVersions(
    inputs.read,
    inputs.native,
    inputs.images,
    installationOf(inputs.target),
    inputs.lookups,
  );
  const shareable = (text: string): string => paths.hidden(standIns.replacedInExcerpt(text));
  const copy = { files, failure, installations, base, searchPath: paths.searchPath };
  const { results, faults } = inputs.replayed ?? subject.result!;
  const finding: Finding = {
    failure,
    severity: anomalyTraits(anomaliesLike(failure, results)[0] ?? failure).severity,
    faults: faults.filter(({ isPreparatory }) => !isPreparatory).map(faultTraits),
    cause: JSON.parse(JSON.stringify(subject.cause), (_, each) =>
      typeof each === 'string' ? shareable(each) : each,
    ),
    on: path.basename(scenario.on),
    isShrunk: subject.isShrunk,
    shrunkNodeCount: shrunkNodeCountOf(scenario, stored.result.scenario),
    versions: [...runtimeVersions(provenance), ...versions],
    keyPackages: keyPackages(versions, subject.cause.steps, texts, npmDependencies(inputs.read)),
    copied,
    omitted: [...own.omitted].map(([file, reason]) => ({
      path: isWithin(base, file) ? relative(file) : path.basename(file),
      reason,
    })),
    variables: neededVariables(own, [...texts.values()]),
    needsMachines: scenario.hosts !== undefined || scenario.kubernetes !== undefined,
    install: installCommands(names, installations, versions, provenance.faultline),
    reproduce: shareable(reproduce),
    reproduces: shrunk ? await copyReproduces(copy, context) : null,
  };
  const warnings = [
    ...[...own.omitted].flatMap(([file, reason]) => (reason === 'outside' ? outsideWarning(file) : [])),
    ...[...standIns.doubtful].map(
      (file) => `${relative(file)} may have a credential that is an ordinary word; it was not replaced`,
    ),
    ...[...files].flatMap(([name, { content }]) => {
      if (typeof content !== 'string') return `${name} is binary, and was not searched for credentials`;
      return paths.remainsIn(content) ? `${name} still has a path that exists on this machine` : [];
    }),
  ];
  writeDirectory(dir, files.set(REPORT_FILE, { content: findingMarkdown(finding) }));
  return { ...finding, report: path.join(dir, REPORT_FILE), warnings };
}

function existingPath(name: string): string {
  if (!existsSync(name)) throw new BadInputError('no-such-file', `there is no file or directory ${name}`);
  return path.resolve(name);
}

function outsideWarning(file: string): string {
  return `${file} is outside the project; to export it, give --project a directory that contains both`;
}

/** The deepest directory of the project that contains all the files. */
function commonDirectory(files: readonly string[], project: string): string {
  const isCommon = (dir: string): boolean =>
    isWithin(project, dir) && files.every((file) => isWithin(dir, file));
  return ancestors(files[0] ?? project).find(isCommon) ?? project;
}

/** The plan or the schedule as files of `base`, and the command that runs them there. */
function reproductionFiles(
  { scenario: original, shrunk }: Subject,
  base: string,
): { generated: Map<string, ProjectFile>; reproduce: string } {
  const file = path.join(base, shrunk ? FILES.shrunk : 'fault-schedule.yaml');
  const name = path.basename(file);
  const {
    hosts: _hosts,
    kubernetes: _cluster,
    file: _file,
    transfer: _transfer,
    ...rest
  } = portable(original, file);
  const scenario = { ...rest, ...(rest.schedule && { schedule: { ...rest.schedule, file: name } }) };
  const generated = new Map<string, ProjectFile>();
  if (shrunk === undefined) {
    if (scenario.schedule) generated.set(file, { content: scheduleYaml(scenario.schedule) });
    return { generated, reproduce: reproduceCommand(scenario) };
  }
  // A fingerprint describes this machine. The report has the versions instead.
  const { fingerprint: _fingerprint, ...shared } = shrunk;
  generated.set(file, { content: reproductionText({ ...shared, scenario }) });
  return { generated, reproduce: reproduceCommand({ ...scenario, file: name }) };
}

function editedFiles(
  originals: ReadonlyMap<string, ProjectFile>,
  base: string,
  editors: readonly (readonly [FileEdit, (text: string, file: string) => string])[],
): { files: Map<string, ProjectFile>; copied: CopiedFile[] } {
  const files = new Map<string, ProjectFile>();
  const copied = [...originals.keys()].sort().map((file): CopiedFile => {
    const original = originals.get(file)!;
    const edits: FileEdit[] = [];
    let { content } = original;
    for (const [edit, edited] of editors) {
      const before = content;
      if (typeof content === 'string') content = edited(content, file);
      if (content !== before) edits.push(edit);
    }
    files.set(path.relative(base, file), { ...original, content });
    return { path: path.relative(base, file), edits };
  });
  return { files, copied };
}

function neededVariables({ environments, copied }: ProjectFiles, texts: readonly string[]): string[] {
  const withheld = [...environments].flatMap(([file, text]) =>
    copied.has(file) ? [] : Object.keys(parseEnv(text)),
  );
  const placeholders = texts.flatMap((text) => text.match(/(?<=\{env\.)\w+/g) ?? []);
  return [...new Set([...withheld, ...placeholders])].filter((name) => /^\w+$/.test(name)).sort();
}

function runtimeVersions({ faultline, node, platform }: Provenance): Version[] {
  return [
    { name: 'faultline', version: faultline, source: 'runtime' },
    { name: 'Node', version: `${node} on ${platform}`, source: 'runtime' },
  ];
}
