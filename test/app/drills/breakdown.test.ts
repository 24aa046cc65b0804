import { describe, expect, it } from 'vitest';
import { computeBreakdown, formatBreakdown, parseLog } from '../../../src/app/drills/breakdown.ts';

// These lines were recorded on the VMs. The times are made up.
const lost = 'node2 corosync[222]:   [TOTEM ] Failed to receive the leave message. failed: 1';
const leftCleanly =
  'node2 corosync[219]:   [TOTEM ] A new membership (2.81) was formed. Members left: 1';
const joined =
  'node2 corosync[512]:   [TOTEM ] A new membership (1.11) was formed. Members joined: 1';
const monitorFailed =
  'node1 pacemaker-controld[536]:  error: Result of monitor operation for web-files on node1: Timed out after 40s (Resource agent did not complete within 40s)';
const monitorFine =
  'node1 pacemaker-controld[536]:  notice: Result of monitor operation for nfsd on node1: OK';
const monitorPromoted =
  'node1 pacemaker-controld[272]:  notice: Result of monitor operation for disk on node1: Promoted';
const probe =
  'node1 pacemaker-controld[536]:  notice: Result of probe operation for share on node1: Not running';
const started =
  'node2 pacemaker-controld[536]:  notice: Result of start operation for vip on node2: OK';
const promoted =
  'node2 pacemaker-controld[536]:  notice: Result of promote operation for disk on node2: OK';
const fenced =
  "node2 pacemaker-fenced[532]:  notice: Operation 'reboot' targeting node1 by node2 for pacemaker-controld.536@node2: OK (complete)";

const outage = { from: 100, until: 130 };

describe('computeBreakdown', () => {
  it('divides an outage at the logged events', () => {
    const lines = [
      { at: 111, text: lost },
      { at: 120, text: fenced },
      { at: 124.5, text: promoted },
      { at: 129, text: started },
    ];
    const parts = computeBreakdown(outage, lines);
    expect(parts).toEqual({ detection: 11, fencing: 9, promotion: 4.5, start: 5.5 });
    expect(formatBreakdown(parts as NonNullable<typeof parts>)).toBe(
      'detection 11.0 s, fencing 9.0 s, promotion 4.5 s, start 5.5 s',
    );
  });

  it('assigns everything after detection to the start phase if nothing was fenced or promoted', () => {
    const lines = [
      { at: 108, text: monitorFailed },
      { at: 129, text: started },
    ];
    expect(computeBreakdown(outage, lines)).toEqual({
      detection: 8,
      fencing: null,
      promotion: null,
      start: 22,
    });
  });

  it('has no detection phase for a requested move', () => {
    const lines = [
      { at: 105, text: monitorPromoted },
      { at: 124, text: promoted },
    ];
    expect(computeBreakdown(outage, lines)).toEqual({
      detection: null,
      fencing: null,
      promotion: 24,
      start: 6,
    });
  });

  it.each([
    ['a successful monitor', monitorFine],
    ['a monitor of a healthy promoted instance', monitorPromoted],
    ['a probe', probe],
    ['a node that joins', joined],
    ['a clean shutdown', leftCleanly],
    ['a start', started],
  ])('does not treat %s as detection', (_, text) => {
    expect(computeBreakdown(outage, [{ at: 110, text }])).toBeNull();
  });

  it('ignores lines outside the outage', () => {
    const lines = [
      { at: 90, text: lost },
      { at: 131, text: monitorFailed },
    ];
    expect(computeBreakdown(outage, lines)).toBeNull();
  });
});

describe('parseLog', () => {
  it("converts the guest's times to the host's clock", () => {
    const text = `1795425514.250000 ${lost}\n1795425520.000000 ${started}\nnow 1795425530.0\n`;
    expect(parseLog(text, 1000)).toEqual([
      { at: 984.25, text: lost },
      { at: 990, text: started },
    ]);
  });

  it("returns no lines without the guest's clock reading", () => {
    expect(parseLog(`1795425514.250000 ${lost}\n`, 1000)).toEqual([]);
  });
});
