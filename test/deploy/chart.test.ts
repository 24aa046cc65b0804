import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { packageRoot } from '../../src/util/paths.ts';

const hasHelm = spawnSync('helm', ['version']).status === 0;
const guide = readFileSync(join(packageRoot, 'docs', 'instructors', 'kubernetes.md'), 'utf8');

/** Renders the chart, and returns the hub's objects by their kind. */
function render(values: object, ...args: string[]) {
  const chart = join(packageRoot, 'deploy', 'helm', 'halab');
  const output = execFileSync('helm', ['template', 'class', chart, '--values=-', ...args], {
    input: JSON.stringify({ url: 'https://class.example.org', ...values }),
    encoding: 'utf8',
    stdio: 'pipe',
  });
  return Object.fromEntries(
    parseAllDocuments(output)
      .map((document) => document.toJS())
      .filter((object) => object?.metadata.name === 'class-hub')
      .map((object) => [object.kind, object]),
  );
}

const renderHubArgs = (values: object, ...args: string[]): string[] =>
  render(values, ...args).Deployment.spec.template.spec.containers[0].args;

describe.runIf(hasHelm)('the Helm chart', () => {
  const ingress = { enabled: true };
  const httpRoute = { enabled: true, parentRefs: [{ name: 'gateway' }] };
  const oidc = { issuer: 'https://id.example.org', clientId: 'halab' };

  it.each([
    [{ ingress, service: { type: 'LoadBalancer' } }, 'service.type'],
    [{ httpRoute, service: { type: 'NodePort' } }, 'service.type'],
    [{ ingress, networkPolicy: { enabled: true } }, 'networkPolicy.webFrom'],
    [{ httpRoute: { enabled: true } }, 'httpRoute.parentRefs'],
    [{ oidc: { users: ['ada'] } }, 'oidc.issuer'],
    [{ oidc: { groups: ['class'] } }, 'oidc.issuer'],
    [{ trustedProxies: ['0.0.0.0/0'] }, '0.0.0.0/0'],
  ])('rejects %j', (values, hint) => {
    expect(() => render({ networkPolicy: { enabled: false }, ...values })).toThrow(hint);
  });

  it("gives the guide's Ingress a long timeout, and lets only its controller in", () => {
    const values = parse(/```yaml\n(.*?)```/s.exec(guide)?.[1] ?? '');
    const { Ingress, NetworkPolicy } = render(values);
    expect(Ingress.metadata.annotations).toEqual({
      'nginx.ingress.kubernetes.io/proxy-read-timeout': '1800',
    });
    expect(NetworkPolicy.spec.ingress).toEqual([
      { from: values.networkPolicy.webFrom, ports: [{ port: 'web' }] },
    ]);
  });

  it('opens the metrics port only to the listed peers', () => {
    const web = { from: [], ports: [{ port: 'web' }] };
    const metricsFrom = [{ ipBlock: { cidr: '192.0.2.0/24' } }];
    expect(render({}).NetworkPolicy.spec.ingress).toEqual([web]);
    expect(render({ networkPolicy: { metricsFrom } }).NetworkPolicy.spec.ingress).toEqual([
      web,
      { from: metricsFrom, ports: [{ port: 'metrics' }] },
    ]);
  });

  it.each([
    [{ type: 'LoadBalancer' }, 'Local'],
    [{ type: 'NodePort', externalTrafficPolicy: 'Cluster' }, 'Cluster'],
    [{ type: 'ClusterIP' }, undefined],
  ])('gives the Service %j the external traffic policy %s', (service, policy) => {
    expect(render({ service }).Service.spec.externalTrafficPolicy).toBe(policy);
  });

  it('accepts the number of a lesson', () => {
    expect(renderHubArgs({}, '--set=classroom.firstLesson=8')).toContain('--at=8');
  });

  it('passes trusted proxies, users, groups and codes to the hub only if they are set', () => {
    const defaults = renderHubArgs({ oidc });
    const args = renderHubArgs({
      trustedProxies: ['192.0.2.0/24', '2001:db8::/32'],
      oidc: { ...oidc, users: ['ada', 'ben'], groups: ['HA: class #1'], allowCodes: true },
    });
    expect(args.filter((arg) => !defaults.includes(arg))).toEqual([
      '--trusted-proxy=192.0.2.0/24',
      '--trusted-proxy=2001:db8::/32',
      '--oidc-users=ada',
      '--oidc-users=ben',
      '--oidc-groups=HA: class #1',
      '--oidc-allow-codes',
    ]);
  });
});
