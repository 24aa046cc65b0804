import { describe, expect, it } from 'vitest';
import { parseCib } from '../../../../../src/cluster/stacks/pacemaker/parse/cib.ts';
import {
  parseControllerState,
  parseCrmMon,
} from '../../../../../src/cluster/stacks/pacemaker/parse/pacemaker.ts';
import { parseXml } from '../../../../../src/cluster/stacks/pacemaker/parse/xml.ts';

describe('parseXml', () => {
  it('skips text before the document and decodes entities', () => {
    const root = parseXml(
      'warning: old\n<a b="x &lt; &quot;y&quot;&#10;z"><c/>text<d e="1"/></a>\n',
    );
    expect(root.attributes.b).toBe('x < "y"\nz');
    expect(root.children.map(({ name }) => name)).toEqual(['c', 'd']);
  });

  it.each([
    ['', 'the output was empty'],
    ['Segmentation fault', 'expected XML, but got: "Segmentation fault"'],
    ['<a><b></a>', 'invalid XML'],
  ])('rejects %j', (text, message) => {
    expect(() => parseXml(text)).toThrow(message);
  });
});

const crmMon = (inner: string, status = '<status code="0" message="OK"/>'): string =>
  `<pacemaker-result api-version="2.38" request="crm_mon --output-as=xml">${inner}${status}</pacemaker-result>`;

describe('parseCrmMon', () => {
  it("throws the tool's message if its status is not 0", () => {
    expect(() => parseCrmMon(crmMon('', '<status code="102" message="Not connected"/>'))).toThrow(
      'crm_mon: Not connected',
    );
    expect(() => parseCrmMon('<pacemaker-result/>')).toThrow('has no <status> element');
  });

  it('reports no DC while none is elected', () => {
    const { dc, quorate } = parseCrmMon(crmMon('<summary><current_dc present="false"/></summary>'));
    expect({ dc, quorate }).toEqual({ dc: null, quorate: false });
  });

  it('parses instances in groups, clones and bundles, and normalizes role names', () => {
    const resource = (id: string, attributes: string): string =>
      `<resource id="${id}" resource_agent="ocf:pacemaker:Dummy" active="true" surprise="1" ${attributes}><node name="node1" id="1"/></resource>`;
    const { resources } = parseCrmMon(
      crmMon(`<resources>
        ${resource('alone', 'role="Started" target_role="Master" pending="Monitoring" managed="false" blocked="true"')}
        <clone id="outer"><group id="inner">${resource('member', 'role="Slave"')}${resource('last', 'role="Master"')}</group></clone>
        <bundle id="box"><replica id="0">${resource('box-podman-0', 'role="Started" orphaned="true"')}</replica></bundle>
        <unheard-of/>
      </resources>`),
    );
    expect(
      resources.map(({ id, role, parents }) => [id, role, parents.map((parent) => parent.id)]),
    ).toEqual([
      ['alone', 'Started', []],
      ['member', 'Unpromoted', ['inner', 'outer']],
      ['last', 'Promoted', ['inner', 'outer']],
      ['box-podman-0', 'Started', ['box']],
    ]);
    expect(resources[0]).toMatchObject({
      targetRole: 'Promoted',
      pending: 'Monitoring',
      managed: false,
      blocked: true,
      nodes: ['node1'],
    });
    expect(resources[1]?.parents.map(({ kind }) => kind)).toEqual(['group', 'clone']);
    expect(resources[3]).toMatchObject({ orphaned: true, managed: true, targetRole: null });
  });

  it('parses bans, failures and fail counts', () => {
    const status = parseCrmMon(
      crmMon(`<bans><ban id="cli-ban-vip-on-node1" resource="vip" node="node1" weight="-1000000" promoted-only="false"/></bans>
        <failures><failure op_key="my_vip_monitor_10000" node="node2" exitstatus="not running" exitreason="gone" last-rc-change="2026-11-22 23:55:01Z" task="monitor"/></failures>
        <node_history>
          <node name="node1"><resource_history id="vip" fail-count="INFINITY"/><resource_history id="web"/></node>
          <node name="node2"><resource_history id="vip" fail-count="2"/></node>
        </node_history>`),
    );
    expect(status.bans).toEqual([
      {
        id: 'cli-ban-vip-on-node1',
        resource: 'vip',
        node: 'node1',
        weight: Number.NEGATIVE_INFINITY,
        promotedOnly: false,
      },
    ]);
    expect(status.failures).toEqual([
      {
        resource: 'my_vip',
        operation: 'monitor',
        node: 'node2',
        exitStatus: 'not running',
        exitReason: 'gone',
        timedOut: false,
      },
    ]);
    expect(status.failCounts).toEqual([
      { resource: 'vip', node: 'node1', count: Number.POSITIVE_INFINITY },
      { resource: 'vip', node: 'node2', count: 2 },
    ]);
  });
});

describe('parseControllerState', () => {
  it('parses the state and throws on a failure', () => {
    const output = (inner: string, code: string): string =>
      `<pacemaker-result>${inner}<status code="${code}" message="Timer expired"/></pacemaker-result>`;
    expect(
      parseControllerState(output('<crmd node_name="node2" state="S_IDLE" result="ok"/>', '0')),
    ).toBe('S_IDLE');
    expect(() => parseControllerState(output('', '124'))).toThrow('crmadmin: Timer expired');
  });
});

const cib = (configuration: string, status = ''): string =>
  `<cib admin_epoch="0" epoch="12" num_updates="3"><configuration>${configuration}</configuration><status>${status}</status></cib>`;
const crmConfig = (pairs: string): string =>
  cib(
    `<crm_config><cluster_property_set id="cib-bootstrap-options">${pairs}</cluster_property_set></crm_config>`,
  );

describe('parseCib', () => {
  it('rejects other documents', () => {
    expect(() => parseCib('<html/>')).toThrow('expected a <cib> element, but got <html>');
    expect(() => parseCib('cibadmin: Could not connect: Connection refused')).toThrow(
      'Could not connect',
    );
  });

  it('parses the version and properties with any name', () => {
    const { version, properties } = parseCib(
      crmConfig(
        `<nvpair id="a" name="stonith-enabled" value="true"/><nvpair id="b" name="fencing-enabled" value="false"/>`,
      ),
    );
    expect(version).toBe('0.12.3');
    expect(properties).toEqual({ 'stonith-enabled': 'true', 'fencing-enabled': 'false' });
  });

  it('prefers the bootstrap set, then the higher score, and skips sets with an undecidable rule', () => {
    const set = (id: string, score: string, value: string, rule = ''): string =>
      `<cluster_property_set id="${id}" score="${score}">${rule}<nvpair id="${id}-x" name="x" value="${value}"/><nvpair id="${id}-y" name="${id}" value="1"/></cluster_property_set>`;
    const low = set('low', '1', 'low');
    const high = set('high', 'INFINITY', 'high');
    const guarded = set('guarded', 'INFINITY', 'guarded', '<rule id="r"/>');
    expect(parseCib(cib(`<crm_config>${guarded}${low}${high}</crm_config>`)).properties).toEqual({
      x: 'high',
      high: '1',
      low: '1',
    });
    const bootstrap = set('cib-bootstrap-options', '0', 'bootstrap');
    expect(parseCib(cib(`<crm_config>${low}${bootstrap}</crm_config>`)).properties.x).toBe(
      'bootstrap',
    );
  });

  it('prefers the later of two sets with equal scores', () => {
    const meta = (id: string, value: string, attributes = ''): string =>
      `<meta_attributes id="${id}"${attributes}><nvpair id="${id}-x" name="resource-stickiness" value="${value}"/></meta_attributes>`;
    const defaults = (sets: string): Record<string, string> =>
      parseCib(cib(`<rsc_defaults>${sets}</rsc_defaults>`)).resourceDefaults;
    expect(defaults(meta('a', '100') + meta('b', '0'))).toEqual({ 'resource-stickiness': '0' });
    expect(defaults(meta('a', '100', ' score="1"') + meta('b', '0'))).toEqual({
      'resource-stickiness': '100',
    });
    expect(defaults(meta('a', '1') + meta('b', '2') + meta('c', '3', ' score="-1"'))).toEqual({
      'resource-stickiness': '2',
    });
    const [vip] = parseCib(
      cib(
        `<resources><primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">${meta('a', '100')}${meta('b', '0')}</primitive></resources>`,
      ),
    ).resources;
    expect(vip?.meta).toEqual({ 'resource-stickiness': '0' });
    expect(defaults(meta('a', '100') + meta('b', '#default'))).toEqual({
      'resource-stickiness': '100',
    });
    expect(defaults(meta('a', '#default') + meta('b', '100'))).toEqual({});
  });

  it('applies rule-based defaults only to the matching resources and operations', () => {
    const set = (id: string, rule: string, name: string, value: string): string =>
      `<meta_attributes id="${id}"><rule id="${id}-r" boolean-op="and">${rule}</rule><nvpair id="${id}-v" name="${name}" value="${value}"/></meta_attributes>`;
    const primitive = (id: string, type: string): string =>
      `<primitive id="${id}" class="ocf" provider="heartbeat" type="${type}"><operations><op id="${id}-m" name="monitor" interval="10s"/><op id="${id}-s" name="stop" interval="0"/></operations></primitive>`;
    const monitor = '<op_expression id="e" name="monitor" interval="10s"/>';
    const address = '<rsc_expression id="x" class="ocf" type="IPaddr2"/>';
    const { resources, operationDefaults, resourceDefaults } = parseCib(
      cib(`<op_defaults>
        ${set('a', monitor, 'on-fail', 'ignore')}
        ${set('b', `<op_expression id="f" name="stop"/>${address}`, 'timeout', '90s')}
        ${set('c', '<date_expression id="d" operation="lt" end="2100-01-01"/>', 'on-fail', 'block')}
      </op_defaults><rsc_defaults>${set('g', address, 'resource-stickiness', '5')}</rsc_defaults>
      <resources>${primitive('vip', 'IPaddr2')}${primitive('web', 'apache')}</resources>`),
    );
    expect({ operationDefaults, resourceDefaults }).toEqual({
      operationDefaults: {},
      resourceDefaults: {},
    });
    expect(
      resources.map(({ meta, operations }) => [
        meta,
        operations.map(({ onFail, timeoutSeconds: timeout }) => [onFail, timeout]),
      ]),
    ).toEqual([
      [
        { 'resource-stickiness': '5' },
        [
          ['ignore', null],
          [null, 90],
        ],
      ],
      [
        {},
        [
          ['ignore', null],
          [null, null],
        ],
      ],
    ]);
  });

  it("prefers an operation's XML attributes to nested sets, and reads enabled only from them", () => {
    const nestedSet = (name: string, value: string): string =>
      `<meta_attributes id="m-${name}"><nvpair id="v-${name}" name="${name}" value="${value}"/></meta_attributes>`;
    const [vip] = parseCib(
      cib(`<resources><primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2"><operations>
        <op id="1" name="start" interval="0" timeout="10s">${nestedSet('timeout', '90s')}</op>
        <op id="2" name="monitor" interval="10s">${nestedSet('enabled', 'false')}</op>
        <op id="3" name="monitor" interval="20s" enabled="off" on-fail="block">${nestedSet('on-fail', 'ignore')}</op>
        <op id="4" name="stop" interval="0" timeout="PT1M">${nestedSet('interval', '5s')}</op>
      </operations></primitive></resources>`),
    ).resources;
    expect(vip?.operations).toEqual([
      {
        name: 'start',
        intervalSeconds: 0,
        timeoutSeconds: 10,
        onFail: null,
        role: null,
        enabled: true,
      },
      {
        name: 'monitor',
        intervalSeconds: 10,
        timeoutSeconds: null,
        onFail: null,
        role: null,
        enabled: true,
      },
      {
        name: 'monitor',
        intervalSeconds: 20,
        timeoutSeconds: null,
        onFail: 'block',
        role: null,
        enabled: false,
      },
      // An invalid timeout gives the default.
      {
        name: 'stop',
        intervalSeconds: 0,
        timeoutSeconds: 20,
        onFail: null,
        role: null,
        enabled: true,
      },
    ]);
  });

  it("reads an operation's check level", () => {
    const [files] = parseCib(
      cib(`<resources><primitive id="files" class="ocf" provider="heartbeat" type="Filesystem"><operations>
        <op id="1" name="monitor" interval="10s"/>
        <op id="2" name="monitor" interval="60s"><instance_attributes id="i"><nvpair id="v" name="OCF_CHECK_LEVEL" value="20"/></instance_attributes></op>
      </operations></primitive></resources>`),
    ).resources;
    expect(files?.operations.map(({ checkLevel }) => checkLevel)).toEqual([undefined, '20']);
  });

  it("replaces a template's operation with one of the same name and role, at any interval", () => {
    const monitors = (template: string, primitiveOps: string): unknown =>
      parseCib(
        cib(`<resources>
          <template id="t" class="ocf" provider="linbit" type="drbd"><operations>${template}</operations></template>
          <primitive id="p" template="t"><operations>${primitiveOps}</operations></primitive>
        </resources>`),
      ).resources[0]?.operations.map(({ intervalSeconds: interval, role }) => [interval, role]);
    const op = (id: string, interval: string, role = ''): string =>
      `<op id="${id}" name="monitor" interval="${interval}"${role === '' ? '' : ` role="${role}"`}/>`;
    expect(monitors(op('a', '5s'), op('b', '60s'))).toEqual([[60, null]]);
    expect(monitors(op('a', '5s', 'Promoted'), op('b', '60s'))).toEqual([
      [60, null],
      [5, 'Promoted'],
    ]);
    expect(monitors(op('a', '5s', 'Slave'), op('b', '60s', 'Started'))).toEqual([[60, 'Started']]);
    expect(monitors(op('a', '5s'), '')).toEqual([[5, null]]);
  });

  it('parses template references, tags and parameters inherited from a group', () => {
    const { resources, tags } = parseCib(
      cib(`<resources>
        <template id="t" class="ocf" provider="heartbeat" type="IPaddr2">
          <instance_attributes id="ti" score="5"><nvpair id="t1" name="nic" value="eth1"/></instance_attributes>
        </template>
        <group id="g">
          <instance_attributes id="gi"><nvpair id="g1" name="cidr_netmask" value="24"/><nvpair id="g2" name="nic" value="eth2"/></instance_attributes>
          <primitive id="a" template="t"><instance_attributes id="ai"><nvpair id="a1" name="nic" value="eth0"/></instance_attributes></primitive>
        </group>
      </resources><tags><tag id="all"><obj_ref id="a"/><obj_ref id="b"/></tag></tags>`),
    );
    // The template's set has the higher score.
    expect(resources[1]).toMatchObject({
      template: 't',
      parameters: { nic: 'eth1', cidr_netmask: '24' },
    });
    expect(tags).toEqual({ all: ['a', 'b'] });
  });

  it('parses top-level primitives and primitives in cloned groups', () => {
    const { resources } = parseCib(
      cib(`<resources>
        <primitive id="fence" class="stonith" type="fence_sbd"/>
        <clone id="c"><meta_attributes id="m"><nvpair id="m1" name="promotable" value="true"/></meta_attributes>
          <group id="g"><primitive id="p" class="ocf" provider="heartbeat" type="IPaddr2">
            <instance_attributes id="i"><nvpair id="i1" name="ip" value="192.168.56.100"/></instance_attributes>
            <meta_attributes id="n"><nvpair id="n1" name="target-role" value="Stopped"/></meta_attributes>
            <operations>
              <op id="o1" name="monitor" interval="1min" timeout="20" on-fail="restart" role="Master"/>
              <op id="o2" name="start" interval="0s" enabled="false"><meta_attributes id="q"><nvpair id="q1" name="timeout" value="90s"/></meta_attributes></op>
            </operations>
          </primitive></group></clone>
      </resources>`),
    );
    expect(resources.map(({ id, kind, agent, parent }) => [id, kind, agent, parent])).toEqual([
      ['fence', 'primitive', 'stonith:fence_sbd', null],
      ['c', 'clone', '', null],
      ['g', 'group', '', 'c'],
      ['p', 'primitive', 'ocf:heartbeat:IPaddr2', 'g'],
    ]);
    expect(resources[1]?.meta).toEqual({ promotable: 'true' });
    expect(resources[3]).toMatchObject({
      parameters: { ip: '192.168.56.100' },
      meta: { 'target-role': 'Stopped' },
    });
    expect(resources[3]?.operations).toEqual([
      {
        name: 'monitor',
        intervalSeconds: 60,
        timeoutSeconds: 20,
        onFail: 'restart',
        role: 'Promoted',
        enabled: true,
      },
      {
        name: 'start',
        intervalSeconds: 0,
        timeoutSeconds: 90,
        onFail: null,
        role: null,
        enabled: false,
      },
    ]);
  });

  it('resolves templates and references', () => {
    const { resources } = parseCib(
      cib(`<resources>
        <template id="t" class="ocf" provider="heartbeat" type="IPaddr2">
          <instance_attributes id="ti"><nvpair id="t1" name="nic" value="eth1"/><nvpair id="t2" name="ip" value="1.1.1.1"/></instance_attributes>
          <operations><op id="to" name="monitor" interval="10s" timeout="20s"/></operations>
        </template>
        <group id="g"><primitive id="a" template="t">
          <instance_attributes id="ai"><nvpair id="a1" name="ip" value="192.168.56.100"/></instance_attributes>
          <operations><op id="ao" name="monitor" interval="10s" timeout="40s"/></operations>
        </primitive></group>
        <primitive id="b" class="ocf" provider="heartbeat" type="IPaddr2"><instance_attributes id-ref="ai"/><operations><op id-ref="to"/></operations></primitive>
      </resources>`),
    );
    const [, a, b] = resources;
    expect(a).toMatchObject({
      id: 'a',
      agent: 'ocf:heartbeat:IPaddr2',
      parameters: { ip: '192.168.56.100', nic: 'eth1' },
      parent: 'g',
    });
    expect(a?.operations.map(({ timeoutSeconds: timeout }) => timeout)).toEqual([40]);
    expect(b).toMatchObject({
      id: 'b',
      parameters: { ip: '192.168.56.100' },
      operations: [{ intervalSeconds: 10 }],
    });
  });

  it('parses constraints with sets and rules, and permanent and transient node attributes', () => {
    const { constraints, nodeAttributes } = parseCib(
      cib(
        `<nodes><node id="1" uname="node1"><instance_attributes id="n"><nvpair id="n1" name="standby" value="off"/><nvpair id="n2" name="rack" value="a"/></instance_attributes></node></nodes>
         <constraints>
           <rsc_location id="l" rsc="vip"><rule id="r" score="100"/></rsc_location>
           <rsc_order id="o" kind="Mandatory"><resource_set id="s" sequential="true"><resource_ref id="x"/><resource_ref id="y"/></resource_set></rsc_order>
           <rsc_colocation id="c" rsc="web" with-rsc="vip" score="INFINITY"/>
         </constraints>`,
        `<node_state id="1" uname="node1"><transient_attributes id="1"><instance_attributes id="t"><nvpair id="t1" name="standby" value="on"/></instance_attributes></transient_attributes></node_state>`,
      ),
    );
    expect(constraints.map(({ id, kind, hasRules }) => [id, kind, hasRules])).toEqual([
      ['l', 'location', true],
      ['o', 'order', false],
      ['c', 'colocation', false],
    ]);
    expect(constraints[1]?.sets).toEqual([
      { attributes: { id: 's', sequential: 'true' }, resources: ['x', 'y'] },
    ]);
    expect(constraints[2]?.attributes['with-rsc']).toBe('vip');
    expect(nodeAttributes).toEqual({ node1: { standby: 'on', rack: 'a' } });
  });
});
