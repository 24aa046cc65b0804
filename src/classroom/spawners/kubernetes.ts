import {
  ApiException,
  AppsV1Api,
  CoreV1Api,
  KubeConfig,
  type V1ObjectMeta,
  type V1Pod,
  type V1PodTemplateSpec,
  type V1StatefulSet,
} from '@kubernetes/client-node';
import * as z from 'zod/mini';
import { ExitCode, HalabError } from '../../util/errors.ts';
import { tryParseJson, tryReadText } from '../../util/read-file.ts';
import { waitFor } from '../../util/wait.ts';
import {
  type SeatAddress,
  type SeatIdentity,
  type Spawner,
  STOP_TIMEOUT_SECONDS,
} from './spawner.ts';

// A seat is a StatefulSet with one or no replica, a PersistentVolumeClaim and a Secret. Kubernetes
// schedules and restarts the pod. Unlike a Deployment, a StatefulSet never runs two pods that would
// write to the same disks.

const SEAT_PORT = 8615;
const SEAT_LABEL = 'halab/seat';

/** The file that the Helm chart gives the hub. The API server validates the Kubernetes objects. */
const configSchema = z.object({
  namespace: z.string(),
  /** The name of a ConfigMap. Kubernetes deletes all seats when that ConfigMap is deleted. */
  owner: z.string(),
  /** The seats' names are this prefix and their number. */
  namePrefix: z.string(),
  /** True if the pod template asks a device plugin for /dev/kvm. */
  hasKvm: z.boolean(),
  /** Its first container must mount the volume `data`. The spawner adds the seat's key and port. */
  podTemplate: z.looseObject({
    metadata: z.looseObject({ labels: z.record(z.string(), z.string()) }),
    spec: z.looseObject({ containers: z.array(z.looseObject({ name: z.string() })) }),
  }),
  volumeClaim: z.looseObject({}),
});

type Config = z.infer<typeof configSchema>;

/**
 * Creates a spawner that runs each seat in a pod. The hub must run in the same cluster.
 * @param args The arguments of `halab` that run a seat.
 * @throws HalabError if the API server refuses to create a seat.
 */
export async function createKubernetesSpawner(
  config: Config,
  args: readonly string[],
): Promise<Spawner> {
  const { namespace } = config;
  const kubeConfig = new KubeConfig();
  kubeConfig.loadFromCluster();
  const core = kubeConfig.makeApiClient(CoreV1Api);
  const apps = kubeConfig.makeApiClient(AppsV1Api);
  const owner = await callApi(core.readNamespacedConfigMap({ namespace, name: config.owner }));
  const locate = ({ number }: SeatIdentity) => ({
    namespace,
    name: `${config.namePrefix}${number}`,
  });
  const describe = (seat: SeatIdentity): V1ObjectMeta => ({
    ...locate(seat),
    labels: { ...config.podTemplate.metadata.labels, [SEAT_LABEL]: String(seat.number) },
    ownerReferences: [
      { apiVersion: 'v1', kind: 'ConfigMap', name: config.owner, uid: owner.metadata?.uid ?? '' },
    ],
  });
  const readSet = (seat: SeatIdentity) =>
    callApi(apps.readNamespacedStatefulSet(locate(seat)), 404);
  const readPod = (seat: SeatIdentity) =>
    callApi(core.readNamespacedPod({ namespace, name: `${locate(seat).name}-0` }), 404);
  // Replacing the whole object also gives a resumed seat the pod template of the latest upgrade.
  const scale = (seat: SeatIdentity, replicas: number) => {
    const body = buildStatefulSet(config, describe(seat), args, replicas);
    return callApi(apps.replaceNamespacedStatefulSet({ ...locate(seat), body }));
  };
  const create = async (seat: SeatIdentity, dryRun: { dryRun?: 'All' } = {}): Promise<void> => {
    const metadata = describe(seat);
    const request = { namespace, ...dryRun };
    const secret = { metadata, stringData: { key: seat.key } };
    await callApi(core.createNamespacedSecret({ ...request, body: secret }), 409);
    const claim = { metadata, spec: config.volumeClaim };
    await callApi(core.createNamespacedPersistentVolumeClaim({ ...request, body: claim }), 409);
    const body = buildStatefulSet(config, metadata, args, 1);
    await callApi(apps.createNamespacedStatefulSet({ ...request, body }), 409);
  };
  await create({ number: 0, key: '' }, { dryRun: 'All' });
  return {
    async start(seat) {
      const set = await readSet(seat);
      if (set === null) await create(seat);
      else if (set.spec?.replicas === 0) await scale(seat, 1);
      return locatePod(await readPod(seat));
    },
    async stop(seat) {
      const set = await readSet(seat);
      if (set !== null && set.spec?.replicas !== 0) await scale(seat, 0);
      // A start that follows at once must not take the change back before Kubernetes has seen it.
      const isStopping = async (): Promise<true | null> => {
        const pod = await readPod(seat);
        return pod === null || pod.metadata?.deletionTimestamp !== undefined || null;
      };
      await waitFor(isStopping, { timeoutMs: 20_000, intervalMs: 1000 });
    },
    async remove(seat) {
      const names = locate(seat);
      await callApi(apps.deleteNamespacedStatefulSet(names), 404);
      await callApi(core.deleteNamespacedSecret(names), 404);
      await callApi(core.deleteNamespacedPersistentVolumeClaim(names), 404);
      // The next seat with this number must not get the claim, which stays until the pod is gone.
      const isGone = async (): Promise<true | null> =>
        (await callApi(core.readNamespacedPersistentVolumeClaim(names), 404)) === null || null;
      if ((await waitFor(isGone, { timeoutMs: 20_000, intervalMs: 1000 })) === null)
        throw new HalabError(`Kubernetes has not deleted the volume claim ${names.name} yet.`);
    },
  };
}

/** @throws HalabError (exit 2) if the file is missing or invalid. */
export function readConfig(file: string): Config {
  const parsed = configSchema.safeParse(tryParseJson(tryReadText(file) ?? ''));
  if (parsed.success) return parsed.data;
  throw new HalabError(`${file} is missing, or is not a valid configuration for Kubernetes.`, {
    exitCode: ExitCode.usage,
    reason: z.prettifyError(parsed.error),
    next: 'Install the classroom with its Helm chart, which creates this file.',
  });
}

/**
 * Awaits a request to the API server. Returns null if it fails with the expected HTTP status.
 * @throws HalabError if it fails otherwise.
 */
function callApi<T>(request: Promise<T>): Promise<T>;
function callApi<T>(request: Promise<T>, expectedStatus: number): Promise<T | null>;
async function callApi<T>(request: Promise<T>, expectedStatus?: number): Promise<T | null> {
  try {
    return await request;
  } catch (error) {
    const isRefusal = error instanceof ApiException;
    if (isRefusal && error.code === expectedStatus) return null;
    const status = isRefusal ? (tryParseJson(error.body) as { message?: string } | null) : null;
    throw new HalabError('A request to the Kubernetes API has failed.', {
      reason: status?.message ?? (error as Error).message,
      next: "Check the values of the Helm chart, and the hub's Role.",
    });
  }
}

export function buildStatefulSet(
  config: Pick<Config, 'podTemplate'>,
  metadata: V1ObjectMeta,
  args: readonly string[],
  replicas: number,
): V1StatefulSet {
  const { name = '', labels = {} } = metadata;
  const template = config.podTemplate as V1PodTemplateSpec;
  const [container, ...otherContainers] = template.spec?.containers ?? [];
  const seatContainer = {
    name: 'seat',
    ...container,
    args: [...args, '--listen', '$(POD_IP)', '--port', String(SEAT_PORT), '--log-to-stderr'],
    ports: [{ name: 'seat', containerPort: SEAT_PORT }],
    env: [
      ...(container?.env ?? []),
      { name: 'POD_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } },
      { name: 'HALAB_SEAT_KEY', valueFrom: { secretKeyRef: { name, key: 'key' } } },
    ],
  };
  const volume = { name: 'data', persistentVolumeClaim: { claimName: name } };
  const spec = {
    ...template.spec,
    terminationGracePeriodSeconds: STOP_TIMEOUT_SECONDS,
    containers: [seatContainer, ...otherContainers],
    volumes: [...(template.spec?.volumes ?? []), volume],
  };
  return {
    metadata,
    spec: {
      replicas,
      serviceName: name,
      // With the default policy, a pod that never became ready would block every later change.
      podManagementPolicy: 'Parallel',
      // Stopping a seat also updates its template, which must not restart the pod.
      updateStrategy: { type: 'OnDelete' },
      selector: { matchLabels: labels },
      template: { metadata: { ...template.metadata, labels }, spec },
    },
  };
}

/** Returns a seat's address, or tells its learner why the pod does not run. */
export function locatePod(pod: V1Pod | null): SeatAddress | { readonly problem: string } {
  if (pod === null) return { problem: 'Kubernetes has not created the pod of the seat yet.' };
  const { conditions = [], containerStatuses: [container] = [], podIP } = pod.status ?? {};
  const findUnmet = (type: string) =>
    conditions.find((condition) => condition.type === type && condition.status === 'False');
  const unscheduled = findUnmet('PodScheduled');
  if (unscheduled !== undefined)
    return { problem: `Kubernetes has no server for the seat: ${unscheduled.message}` };
  // When a node stops reporting, Kubernetes marks its pods as not ready, but not their containers.
  if (findUnmet('Ready') !== undefined && container?.ready === true)
    return {
      problem:
        'The server that runs the seat does not respond. The seat continues when the server is back.',
    };
  if (pod.metadata?.deletionTimestamp !== undefined)
    return { problem: "Kubernetes is stopping the seat's pod, and will then start a new one." };
  if (container?.state?.running !== undefined && podIP !== undefined)
    return { host: podIP, port: SEAT_PORT };
  const reason = container?.state?.waiting?.reason ?? container?.state?.terminated?.reason;
  return { problem: `Kubernetes is starting the seat's pod${reason ? ` (${reason})` : ''}.` };
}
