/** The order in which workloads are created, and the resources of their sidecars. */
import { expect, it } from 'vitest';
import { BadInputError } from '../../../core/errors.ts';
import { isolated, WEB, workload } from '../manifests/testing/samples.ts';
import { Installation } from './install.ts';

/** `admits` receives the resources of the sidecar in a dry run. */
function installationWith(given, admits = () => true) {
  const created = [];
  const create = async (object, { isDryRun, hasAgent } = {}) => {
    if (!isDryRun) created.push(object);
    else if (hasAgent && !admits(object.spec.initContainers[0].resources))
      throw new BadInputError('rejected', 'out of range');
  };
  const spec = { needs: [], kubernetes: { agentImage: 'agent:1' } };
  return { created, installation: new Installation({ create }, spec, isolated(given)) };
}

function hook(kind, name, event, weight) {
  const annotations = { 'helm.sh/hook': event, 'helm.sh/hook-weight': weight };
  return workload(kind, name, { metadata: { annotations } });
}

it("creates Helm's hooks by event, weight and name, and waits for those that are Jobs", async () => {
  const { created, installation } = installationWith([
    hook('Job', 'notify', 'post-install', '-9'),
    workload('Job', 'plain'),
    WEB,
    hook('Job', 'seed', 'pre-upgrade, pre-install', '10'),
    hook('Job', 'schema', 'pre-install', '2'),
    hook('StatefulSet', 'db', 'pre-install', '2'),
  ]);
  const createdWhile = async (...unfinished) => {
    await installation.createWorkloads([...unfinished, 'plain', 'notify']);
    return created.splice(0).map(({ metadata }) => metadata.name);
  };
  expect(await createdWhile('schema', 'seed')).toEqual(['db', 'schema']);
  expect(await createdWhile('schema', 'seed')).toEqual([]);
  expect(await createdWhile('seed')).toEqual(['seed']);
  expect(await createdWhile()).toEqual(['plain', 'web', 'notify']);
});

it('keeps a finished Job, so that its outcome can be read', () => {
  const { objects } = isolated([workload('Job', 'migrate', { spec: { ttlSecondsAfterFinished: 0 } }), WEB]);
  expect(Object.keys(objects[0].spec)).toEqual(['template']);
});

it("leaves the sidecar's CPU to a LimitRange that rejects its request", async () => {
  const { created, installation } = installationWith([WEB], ({ requests }) => requests?.cpu === undefined);
  await installation.checkPods();
  await installation.createWorkloads([]);
  const [{ resources }] = created[0].spec.template.spec.initContainers;
  expect(resources).toEqual({ requests: { memory: '64Mi' }, limits: { memory: '256Mi' } });
});

it('names the sidecar if the cluster admits a pod only without it', async () => {
  const { installation } = installationWith([WEB], () => false);
  await expect(installation.checkPods()).rejects.toThrow(/out of range.*without faultline's sidecar/);
});
