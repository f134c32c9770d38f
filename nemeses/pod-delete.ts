/**
 * Deletes pods as `kubectl delete pod` does. Their Services stop sending them requests, their `preStop` hooks
 * and shutdown code run, and their controllers replace them.
 */
import { type Nemesis, podRemoval } from '../src/index.ts';

const podDelete: Nemesis = {
  name: 'pod-delete',
  summary: 'deletes pods gracefully, together or one by one; their controllers replace them',
  needs: ['pod.delete'],
  ...podRemoval('delete', { begin: 'delete-pod', end: 'replace-deleted-pod', kind: 'pod-delete' }),
};

export default podDelete;
