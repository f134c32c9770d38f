/**
 * The confined cluster, for nightly tests:
 *
 *   describe.runIf(CAN_RUN)(titled('on Kubernetes'), () => {
 *     beforeAll(async () => { cluster = await useCluster(); }, SETUP_MS);
 */
import { ConfinedCluster } from './confined-cluster.ts';
import { findObstacle } from './requirements.ts';

export { ConfinedCluster } from './confined-cluster.ts';
export { SERVERS_IMAGE } from './images.ts';

const obstacle = findObstacle();
export const CAN_RUN: boolean = obstacle === undefined;
/** Enough to start the cluster, and to build and load its images for the first time. */
export const SETUP_MS = 600_000;

export function titled(name: string): string {
  return CAN_RUN ? name : `${name}: NOT TESTED, ${obstacle}`;
}

let cluster: Promise<ConfinedCluster> | undefined;

/**
 * The cluster of this test file, which ends with the file's process. If FAULTLINE_TEST_CLUSTER names the
 * directory of a running cluster, that one is shared, so a test keeps to namespaces that it creates and
 * deletes.
 */
export function useCluster(): Promise<ConfinedCluster> {
  const { FAULTLINE_TEST_CLUSTER: shared } = process.env;
  cluster ??= shared ? Promise.resolve(new ConfinedCluster(shared)) : ConfinedCluster.start();
  return cluster;
}
