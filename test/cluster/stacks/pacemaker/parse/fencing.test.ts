import { expect, it } from 'vitest';
import { parseFencings } from '../../../../../src/cluster/stacks/pacemaker/parse/fencing.ts';

// Handwritten from Pacemaker 3.0.0's schemas (stonith_admin-2.33.rng, fence-event-2.15.rng) and
// st_output.c.
const history = (events: string, status = '<status code="0" message="OK"/>'): string =>
  `<pacemaker-result api-version="2.38" request="stonith_admin --output-as=xml --history=* --verbose">
  <list name="Fencing history" count="4">${events}</list>
  ${status}
</pacemaker-result>`;

it('parses the target, executor, time and result of each fencing', () => {
  const text = history(`
    <fence_event action="reboot" target="node2" client="pacemaker-controld.812" origin="node1" status="pending" extended-status="1"/>
    <fence_event action="reboot" target="node2" client="stonith_admin.2345" origin="node1" status="success" delegate="node1" completed="2026-12-17 17:18:53.123456Z"/>
    <fence_event action="off" target="node2" client="stonith_admin.99" origin="node1" status="success" delegate="a human" completed="2026-12-17 18:18:53 +01:00"/>
    <fence_event action="reboot" target="node1" client="pacemaker-controld.7" origin="node2" status="failed" exit-reason="No such device" completed="soon"/>`);
  const at = Date.UTC(2026, 11, 17, 17, 18, 53);
  expect(parseFencings(text)).toEqual([
    { target: 'node2', action: 'reboot', status: 'pending', by: null, at: null, reason: '' },
    { target: 'node2', action: 'reboot', status: 'success', by: 'node1', at: at + 123, reason: '' },
    { target: 'node2', action: 'off', status: 'success', by: 'a human', at, reason: '' },
    {
      ...{ target: 'node1', action: 'reboot', status: 'failed' },
      ...{ by: null, at: null, reason: 'No such device' },
    },
  ]);
  expect(parseFencings(history(''))).toEqual([]);
});

it("throws the tool's message if its status is not 0", () => {
  const refused = history('', '<status code="102" message="Not connected"/>');
  expect(() => parseFencings(refused)).toThrow('stonith_admin: Not connected');
});
