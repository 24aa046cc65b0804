import { createHash } from 'node:crypto';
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
/** On a volume claim, the SHA-256 of the key of the seat that owns the claim. */
const KEY_ANNOTATION = 'halab/key-sha256';
/** On a pod and its template, the SHA-256 of that template without the API server's defaults. */
const TEMPLATE_ANNOTATION = 'halab/template-sha256';
const POD_SECURITY_LABEL = 'pod-security.kubernetes.io/enforce';
const CONTROLLER_WAIT = { timeoutMs: 20_000, intervalMs: 1000 };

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
 * @throws HalabError if the namespace does not enforce Pod Security "restricted", or if the API
 * server refuses to create a seat.
 */
export async function createKubernetesSpawner(
  config: Config,
  args: readonly string[],
): Promise<KubernetesSpawner> {
  const { namespace } = config;
  const kubeConfig = new KubeConfig();
  kubeConfig.loadFromCluster();
  const core = kubeConfig.makeApiClient(CoreV1Api);
  await assertRestricted(core, namespace);
  const owner = await callApi(core.readNamespacedConfigMap({ namespace, name: config.owner }));
  const spawner = new KubernetesSpawner(kubeConfig, config, args, owner.metadata?.uid ?? '');
  await spawner.create({ number: 0, key: '' }, { dryRun: 'All' });
  return spawner;
}

async function assertRestricted(core: CoreV1Api, name: string): Promise<void> {
  const { metadata } = await callApi(core.readNamespace({ name }));
  if (metadata?.labels?.[POD_SECURITY_LABEL] === 'restricted') return;
  throw new HalabError(`The namespace ${name} does not enforce Pod Security "restricted".`, {
    exitCode: ExitCode.usage,
    reason: 'An attacker who takes over the hub could create privileged pods there.',
    next: `Use the namespace only for this classroom, and run: kubectl label --overwrite namespace ${name} ${POD_SECURITY_LABEL}=restricted`,
  });
}

class KubernetesSpawner implements Spawner {
  private readonly core: CoreV1Api;
  private readonly apps: AppsV1Api;
  private readonly config: Config;
  private readonly args: readonly string[];
  private readonly ownerUid: string;

  constructor(kubeConfig: KubeConfig, config: Config, args: readonly string[], ownerUid: string) {
    this.core = kubeConfig.makeApiClient(CoreV1Api);
    this.apps = kubeConfig.makeApiClient(AppsV1Api);
    this.config = config;
    this.args = args;
    this.ownerUid = ownerUid;
  }

  /** Also replaces a pod that does not run, if its template is outdated. */
  async start(seat: SeatIdentity) {
    if (!(await this.apply(seat))) {
      const { namespace, name } = this.locate(seat);
      return {
        problem: `The volume claim ${name} holds the work of another seat with the same number. Restore the hub's matching state, or delete that work: kubectl --namespace ${namespace} delete statefulset,secret,pvc ${name}`,
      };
    }
    const pod = await this.readPod(seat);
    const isRunning = pod?.status?.containerStatuses?.[0]?.state?.running !== undefined;
    if (pod !== null && !isRunning && this.isOutdated(seat, pod)) await this.replacePod(seat, pod);
    return locatePod(pod);
  }

  /**
   * Replaces a seat's pod with one of the current template, and keeps its storage. Returns while
   * the old pod still saves its VMs. Starts a stopped seat, and ignores storage of another key.
   */
  async restart(seat: SeatIdentity): Promise<void> {
    const pod = await this.readPod(seat);
    if ((await this.apply(seat)) && pod !== null) await this.replacePod(seat, pod);
  }

  async stop(seat: SeatIdentity): Promise<void> {
    if ((await this.checkClaim(seat)) === 'other-key') return;
    const set = await this.readSet(seat);
    if (set !== null && set.spec?.replicas !== 0) await this.replaceSet(seat, 0);
    // A start that follows at once must not take the change back before Kubernetes has seen it.
    const isStopping = async (): Promise<true | null> => {
      const pod = await this.readPod(seat);
      return pod === null || pod.metadata?.deletionTimestamp !== undefined || null;
    };
    await waitFor(isStopping, CONTROLLER_WAIT);
  }

  async remove(seat: SeatIdentity): Promise<void> {
    if ((await this.checkClaim(seat)) === 'other-key') return;
    const names = this.locate(seat);
    await this.deleteSetAndSecret(seat);
    await callApi(this.core.deleteNamespacedPersistentVolumeClaim(names), 404);
    // The next seat with this number needs the claim's name, which is taken until the pod is gone.
    const isGone = async () => (await this.checkClaim(seat)) === 'missing' || null;
    if ((await waitFor(isGone, CONTROLLER_WAIT)) === null)
      throw new HalabError(`Kubernetes has not deleted the volume claim ${names.name} yet.`);
  }

  /** Returns the numbers of all seats that have a volume claim, in ascending order. */
  async list(): Promise<number[]> {
    const { namespace, podTemplate } = this.config;
    const labels = Object.entries(podTemplate.metadata.labels).map((label) => label.join('='));
    const request = { namespace, labelSelector: [...labels, SEAT_LABEL].join(',') };
    const { items } = await callApi(this.core.listNamespacedPersistentVolumeClaim(request));
    return items
      .map(({ metadata }) => Number(metadata?.labels?.[SEAT_LABEL]))
      .sort((a, b) => a - b);
  }

  /** Creates those objects of a seat that are missing. */
  async create(seat: SeatIdentity, options: { dryRun?: 'All' } = {}): Promise<void> {
    const metadata = this.describe(seat);
    const request = { namespace: this.config.namespace, ...options };
    const annotations = { [KEY_ANNOTATION]: hashText(seat.key) };
    const claim = { metadata: { ...metadata, annotations }, spec: this.config.volumeClaim };
    await callApi(
      this.core.createNamespacedPersistentVolumeClaim({ ...request, body: claim }),
      409,
    );
    const secret = { metadata, stringData: { key: seat.key } };
    await callApi(this.core.createNamespacedSecret({ ...request, body: secret }), 409);
    const body = this.buildSet(seat, 1);
    await callApi(this.apps.createNamespacedStatefulSet({ ...request, body }), 409);
  }

  /**
   * Gives a seat its objects, with one replica of the current template.
   * @returns False, without any change, if the volume claim belongs to another key.
   */
  private async apply(seat: SeatIdentity): Promise<boolean> {
    const claim = await this.checkClaim(seat);
    if (claim === 'other-key') return false;
    // A Secret without a claim may hold another key, and the hub may not read Secrets.
    if (claim === 'missing') await this.deleteSetAndSecret(seat);
    const set = await this.readSet(seat);
    if (set === null) await this.create(seat);
    else if (set.spec?.replicas !== 1 || this.isOutdated(seat, set.spec.template))
      await this.replaceSet(seat, 1);
    return true;
  }

  /** Deletes a pod with its grace period. The StatefulSet controller then creates the next pod. */
  private async replacePod(seat: SeatIdentity, { metadata }: V1Pod): Promise<void> {
    if (metadata?.deletionTimestamp !== undefined) return;
    const { namespace, name } = this.locate(seat);
    // A controller that has not seen the new template would create the pod from the old one.
    const isObserved = async () => {
      const set = await this.readSet(seat);
      return set?.status?.observedGeneration === set?.metadata?.generation || null;
    };
    if ((await waitFor(isObserved, CONTROLLER_WAIT)) === null)
      throw new HalabError(`Kubernetes has not processed the StatefulSet ${name} yet.`, {
        next: `kubectl --namespace ${namespace} describe statefulset ${name}`,
      });
    await callApi(this.core.deleteNamespacedPod({ namespace, name: `${name}-0` }), 404);
  }

  private isOutdated(seat: SeatIdentity, pod: V1PodTemplateSpec): boolean {
    return getTemplateHash(pod) !== getTemplateHash(this.buildSet(seat, 1).spec?.template);
  }

  private async checkClaim(seat: SeatIdentity): Promise<'missing' | 'same-key' | 'other-key'> {
    const names = this.locate(seat);
    const claim = await callApi(this.core.readNamespacedPersistentVolumeClaim(names), 404);
    if (claim === null) return 'missing';
    const keyHash = claim.metadata?.annotations?.[KEY_ANNOTATION];
    return keyHash === hashText(seat.key) ? 'same-key' : 'other-key';
  }

  private async deleteSetAndSecret(seat: SeatIdentity): Promise<void> {
    await callApi(this.apps.deleteNamespacedStatefulSet(this.locate(seat)), 404);
    await callApi(this.core.deleteNamespacedSecret(this.locate(seat)), 404);
  }

  private readSet(seat: SeatIdentity) {
    return callApi(this.apps.readNamespacedStatefulSet(this.locate(seat)), 404);
  }

  private readPod(seat: SeatIdentity) {
    const { namespace, name } = this.locate(seat);
    return callApi(this.core.readNamespacedPod({ namespace, name: `${name}-0` }), 404);
  }

  private replaceSet(seat: SeatIdentity, replicas: number) {
    const body = this.buildSet(seat, replicas);
    return callApi(this.apps.replaceNamespacedStatefulSet({ ...this.locate(seat), body }));
  }

  private buildSet(seat: SeatIdentity, replicas: number): V1StatefulSet {
    return buildStatefulSet(this.config, this.describe(seat), this.args, replicas);
  }

  private locate({ number }: SeatIdentity) {
    return { namespace: this.config.namespace, name: `${this.config.namePrefix}${number}` };
  }

  private describe(seat: SeatIdentity): V1ObjectMeta {
    const { owner, podTemplate } = this.config;
    return {
      ...this.locate(seat),
      labels: { ...podTemplate.metadata.labels, [SEAT_LABEL]: String(seat.number) },
      ownerReferences: [{ apiVersion: 'v1', kind: 'ConfigMap', name: owner, uid: this.ownerUid }],
    };
  }
}

const hashText = (text: string): string => createHash('sha256').update(text).digest('hex');

const getTemplateHash = (template: V1PodTemplateSpec | undefined): string | undefined =>
  template?.metadata?.annotations?.[TEMPLATE_ANNOTATION];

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
  const annotations = {
    ...template.metadata?.annotations,
    [TEMPLATE_ANNOTATION]: hashText(JSON.stringify([template.metadata, spec])),
  };
  return {
    metadata,
    spec: {
      replicas,
      serviceName: name,
      // With the default policy, a pod that never became ready would block every later change.
      podManagementPolicy: 'Parallel',
      // A new template must not restart the pod of a learner who is working.
      updateStrategy: { type: 'OnDelete' },
      selector: { matchLabels: labels },
      template: { metadata: { ...template.metadata, labels, annotations }, spec },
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
