/** An obstacle in the cluster is not a failure of the system, and ends the run only after a timeout. */
import { describe, expect, it } from 'vitest';
import { BadInputError } from '../../core/errors.ts';
import { Obstacles, obstacleOf } from './obstacles.ts';

const AGENT = 'local.invalid/agent:1';

function pod(status, metadata = {}) {
  const spec = {
    initContainers: [{ name: 'faultline', image: AGENT }],
    containers: [{ name: 'db', image: 'db:9' }],
  };
  return { metadata: { name: 'db-0', uid: 'u1', ...metadata }, spec, status };
}
const waiting = (name, reason) => [{ name, state: { waiting: { reason, message: `${reason} happened` } } }];
const UNSCHEDULED = {
  conditions: [{ type: 'PodScheduled', status: 'False', message: '0/1 nodes have room.' }],
};

describe('obstacleOf', () => {
  it("gives other advice for the agent's image than for the user's", () => {
    expect(
      obstacleOf(pod({ initContainerStatuses: waiting('faultline', 'ErrImagePull') }), AGENT)?.message,
    ).toMatch(/"local.invalid\/agent:1" for the pod db-0: ErrImagePull happened; check --agent-image/);
    expect(obstacleOf(pod({ containerStatuses: waiting('db', 'ImagePullBackOff') }), AGENT)?.message).toMatch(
      /"db:9".*imagePullSecrets/,
    );
  });

  it('leaves a crash loop to the verdict, and ignores a pod that is being deleted', () => {
    expect(obstacleOf(pod({ containerStatuses: waiting('db', 'CrashLoopBackOff') }), AGENT)).toBeUndefined();
    expect(obstacleOf(pod(UNSCHEDULED, { deletionTimestamp: 'now' }), AGENT)).toBeUndefined();
  });
});

describe('Obstacles', () => {
  it('reports at once what waiting cannot help', () => {
    const pods = [pod({ containerStatuses: waiting('db', 'InvalidImageName') })];
    expect(() => new Obstacles(AGENT).check(pods, 0)).toThrow(BadInputError);
  });

  it('gives each obstacle its own time, which --start-timeout replaces', () => {
    const pulling = [pod({ containerStatuses: waiting('db', 'ErrImagePull') })];
    const obstacles = new Obstacles(AGENT);
    obstacles.check([pod(UNSCHEDULED)], 0);
    obstacles.check(pulling, 19_000);
    obstacles.check(pulling, 38_000);
    expect(() => obstacles.check(pulling, 39_000)).toThrow('cannot pull the image');
    const patient = new Obstacles(AGENT, 300);
    patient.check([pod(UNSCHEDULED)], 0);
    patient.check([pod(UNSCHEDULED)], 299_000);
    expect(() => patient.check([pod(UNSCHEDULED)], 300_000)).toThrow(
      'cannot be scheduled: 0/1 nodes have room;',
    );
  });

  it("blames the kubelet's failures only for a pod that has started no container", () => {
    const events = [{ involvedObject: { uid: 'u1' }, reason: 'FailedMount', message: 'no volume' }];
    const obstacles = new Obstacles(AGENT);
    expect(() => obstacles.checkAtTimeout([pod({})], events)).toThrow(
      'cannot prepare the pod db-0: no volume',
    );
    const started = pod({ containerStatuses: [{ name: 'db', containerID: 'c1' }] });
    expect(() => obstacles.checkAtTimeout([started], events)).not.toThrow();
  });
});
