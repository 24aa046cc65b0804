import {
  clusterCells,
  diskCell,
  drbdRoleCell,
  holderCell,
  machineCell,
  placeCell,
} from '../../app/live/cells.ts';
import type { LabNow } from '../../app/live/now.ts';
import { fareIn, type Mark, silenceIn } from '../../app/live/samples.ts';
import { text } from '../../app/live/text.ts';
import { nodeOf } from './drawing.ts';
import type { News } from './state.ts';

/** What the picture shows, in lines: for who does not see it. */
export function labInWords(now: LabNow): string[] {
  const { machines, resources, drbd, address, client } = now;
  const lines = machines.map((machine) => {
    const { name } = machine;
    const node = nodeOf(machine);
    const things = [
      ...address.on
        .filter((holder) => holder.machine === name)
        .map((holder) => `${address.ip} (${holderCell(holder, address.on).text})`),
      ...resources.flatMap((resource) =>
        resource.on
          .filter((place) => place.node === name)
          .map((place) => `${resource.id} (${placeCell(resource, place).text})`),
      ),
      ...drbd.flatMap(({ name: disk, on }) =>
        on
          .filter((side) => side.node === name)
          .map((side) => `${text.disk(disk)} (${drbdRoleCell(side).text}, ${diskCell(side).text})`),
      ),
    ];
    const standing =
      node === null ? [] : Object.values(clusterCells(node)).map((cell) => cell.text);
    const has = things.length === 0 ? [] : [text.runs(things)];
    return `${name}: ${[machineCell(machine).text, ...standing, ...has].join(', ')}`;
  });
  const idle = resources.filter(({ on }) => on.length === 0).map(({ id }) => id);
  if (idle.length > 0) lines.push(text.runsNowhere(idle));
  if (client !== null)
    lines.push(`${text.asks(client.from, address.ip)}: ${fareInWords(client.marks)}`);
  return lines;
}

/** How a client fares now. */
export function fareInWords(marks: readonly Mark[]): string {
  switch (fareIn(marks)) {
    case 'answered':
      return text.answers;
    case 'silent':
      return text.silent(silenceIn(marks));
    case 'unseen':
      return text.unseen;
  }
}

/** What is worth an interruption, in a sentence. */
export function newsInWords(news: News): string {
  if (news.of === 'drill') return text.news.drill(news.title, news.passed);
  return 'title' in news ? text.news[news.of](news.title) : text.news[news.of];
}
