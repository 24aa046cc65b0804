import type { CibResource } from '../../cluster/pacemaker-state.ts';
import { isFenceAgent } from '../agents/fencing.ts';
import { type ClusterView, getActiveNodes, isCloned } from '../cluster-view.ts';

/** Lists the primitive resources that are active on some node. Fence devices are left out. */
export const listActiveResources = ({ cib, status }: ClusterView): CibResource[] =>
  cib.resources.filter(
    ({ id, kind, agent }) =>
      kind === 'primitive' && !isFenceAgent(agent) && getActiveNodes(status, id).length > 0,
  );

/** A file system that only the cluster may mount: on one node at a time, or with DLM locking. */
export interface ClusterMount {
  readonly device: string;
  readonly directory: string;
}

export const listClusterMounts = (view: ClusterView): ClusterMount[] =>
  listActiveResources(view)
    .filter((resource) => resource.agent === 'ocf:heartbeat:Filesystem')
    .filter(
      (resource) =>
        !isCloned(view.cib, resource.id) || /^(gfs2|ocfs2)$/.test(resource.parameters.fstype ?? ''),
    )
    .map(({ parameters: { device = '', directory = '' } }) => ({
      device,
      directory: directory.replace(/(.)\/+$/, '$1'),
    }));
