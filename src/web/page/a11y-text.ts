import {
  getAddressHolderCell,
  getClusterCells,
  getDrbdDiskCell,
  getDrbdRoleCell,
  getLinkCell,
  getMachineCell,
  getResourceLocationCell,
} from '../../app/live/cells.ts';
import type { LabView } from '../../app/live/lab-view.ts';
import { hasSeveralLinks } from '../../app/live/links.ts';
import { messages } from '../../app/live/messages.ts';
import {
  getCurrentOutageSeconds,
  getVirtualIpStatus,
  type SampleResult,
} from '../../app/live/samples.ts';
import { getNodeState } from './diagram-layout.ts';
import type { Announcement } from './state.ts';

/** Describes the cluster diagram as lines of text for screen readers. */
export function describeLab(lab: LabView): string[] {
  const { machines, resources, drbd, address, client } = lab;
  const lines = machines.map((machine) => {
    const { name } = machine;
    const node = getNodeState(machine);
    const hosted = [
      ...[address, ...lab.otherAddresses].flatMap(({ ip, holders }) =>
        holders
          .filter((holder) => holder.machine === name)
          .map((holder) => `${ip} (${getAddressHolderCell(holder, holders).text})`),
      ),
      ...machine.services.map((service) => `${service.name} (${service.state})`),
      ...resources.flatMap((resource) =>
        resource.locations
          .filter((instance) => instance.node === name)
          .map(
            (instance) => `${resource.id} (${getResourceLocationCell(resource, instance).text})`,
          ),
      ),
      ...drbd.flatMap(({ name: disk, nodes }) =>
        nodes
          .filter((drbdNode) => drbdNode.node === name)
          .map(
            (drbdNode) =>
              `${messages.drbdResource(disk)} (${getDrbdRoleCell(drbdNode).text}, ${getDrbdDiskCell(drbdNode).text})`,
          ),
      ),
    ];
    const nodeStatus =
      node === null ? [] : Object.values(getClusterCells(node)).map((cell) => cell.text);
    const links = machine.links
      .filter(({ state }) => state !== null && hasSeveralLinks(lab))
      .map((link) => `${messages.network(link.network)}: ${getLinkCell(link).text}`);
    const hostedText = hosted.length === 0 ? [] : [messages.nodeResources(hosted)];
    return `${name}: ${[getMachineCell(machine).text, ...nodeStatus, ...links, ...hostedText].join(', ')}`;
  });
  const inactiveIds = resources
    .filter(({ locations }) => locations.length === 0)
    .map(({ id }) => id);
  if (inactiveIds.length > 0) lines.push(messages.inactiveResources(inactiveIds));
  if (client !== null)
    lines.push(
      `${messages.clientPings(client.from, address.ip)}: ${describeClientStatus(client.results)}`,
    );
  return lines;
}

/**
 * Returns a short label that says whether the virtual IP address responds to pings, such as
 * "reachable" or "no reply for 12 s".
 */
export function describeClientStatus(results: readonly SampleResult[]): string {
  switch (getVirtualIpStatus(results)) {
    case 'reachable':
      return messages.reachable;
    case 'unreachable':
      return messages.unreachableFor(getCurrentOutageSeconds(results));
    case 'unknown':
      return messages.cannotPing;
  }
}

/**
 * Returns the text that a screen reader speaks for an event, such as "Task done: …" or "The cluster
 * is partitioned."
 */
export function formatAnnouncement(announcement: Announcement): string {
  if (announcement.kind === 'drill')
    return messages.announcements.drill(announcement.title, announcement.status);
  return 'title' in announcement
    ? messages.announcements[announcement.kind](announcement.title)
    : messages.announcements[announcement.kind];
}
