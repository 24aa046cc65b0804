import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { serve } from '@hono/node-server';
import { KubeConfig, type V1ObjectMeta, type V1StatefulSet } from '@kubernetes/client-node';
import { Hono } from 'hono';
import { onTestFinished, vi } from 'vitest';

type ApiObject = { metadata: V1ObjectMeta; spec?: unknown; status?: object };

/**
 * Starts a fake API server for the current test, and points the Kubernetes client at it.
 * @returns The server's objects by "RESOURCE/NAME". A deleted pod stays until the test removes it.
 */
export async function startFakeApi(podSecurity = 'restricted'): Promise<Map<string, ApiObject>> {
  const objects = new Map<string, ApiObject>([['configmaps/owner', { metadata: { uid: '1' } }]]);
  const labels = { 'pod-security.kubernetes.io/enforce': podSecurity };
  const resources = new Hono()
    .use(async (_, next) => {
      createMissingPods(objects);
      await next();
    })
    .get('/', (c) => c.json({ metadata: { labels } }))
    .get('/:resource', (c) => {
      const terms = c.req.query('labelSelector')?.split(',') ?? [];
      const items = [...objects]
        .filter(([path]) => path.startsWith(c.req.param('resource')))
        .map(([, object]) => object)
        .filter((object) => terms.every((term) => matchesLabel(object, term)));
      return c.json({ items });
    })
    .post('/:resource', async (c) => {
      const object = await c.req.json<ApiObject>();
      const path = `${c.req.param('resource')}/${object.metadata.name}`;
      if (objects.has(path)) return c.json({}, 409);
      if (c.req.query('dryRun') === undefined) objects.set(path, object);
      return c.json(object);
    })
    .all('/:resource/:name', async (c) => {
      const { resource, name } = c.req.param();
      const path = `${resource}/${name}`;
      const object = objects.get(path);
      if (object === undefined) return c.json({}, 404);
      if (c.req.method === 'PUT') objects.set(path, await c.req.json());
      if (c.req.method === 'DELETE') {
        if (resource === 'pods') object.metadata.deletionTimestamp = new Date();
        else objects.delete(path);
      }
      return c.json(object);
    });
  const { fetch } = new Hono()
    .route('/api/v1/namespaces/class', resources)
    .route('/apis/apps/v1/namespaces/class', resources);
  const server = serve({ fetch, hostname: '127.0.0.1', port: 0, overrideGlobalObjects: false });
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const load = vi.spyOn(KubeConfig.prototype, 'loadFromCluster');
  load.mockImplementation(function (this: KubeConfig) {
    this.loadFromClusterAndUser({ name: 'a', server: url, skipTLSVerify: true }, { name: 'a' });
  });
  onTestFinished(() => {
    load.mockRestore();
    server.close();
  });
  return objects;
}

const matchesLabel = ({ metadata: { labels = {} } }: ApiObject, term: string): boolean =>
  Object.entries(labels).some(([name, value]) => [name, `${name}=${value}`].includes(term));

/** Does the work of the StatefulSet controller with the update strategy OnDelete. */
function createMissingPods(objects: Map<string, ApiObject>): void {
  for (const { metadata, spec } of objects.values() as Iterable<V1StatefulSet>) {
    const name = `${metadata?.name}-0`;
    if (spec?.replicas !== 1 || objects.has(`pods/${name}`)) continue;
    objects.set(`pods/${name}`, {
      metadata: { ...spec.template.metadata, name, uid: randomUUID() },
      spec: spec.template.spec,
    });
  }
}
