import type { LabView } from '../../app/live/lab-view.ts';
import { messages } from '../../app/live/messages.ts';
import { ClientRow } from './client-row.tsx';
import {
  type Cable,
  type Card,
  type Chip,
  type DiagramLayout,
  type Link,
  layOutDiagram,
} from './diagram-layout.ts';
import { measureTextWidth, truncateToWidth } from './measure-text.ts';
import { StatusIcon } from './status-icon.tsx';

/**
 * Draws the cluster as an SVG. The SVG is hidden from screen readers, which read the text from
 * `describeLab` instead.
 */
export function ClusterDiagram({ lab, width }: { lab: LabView; width: number }) {
  const layout = layOutDiagram(lab, width);
  const { height, cards, links, cables, chips } = layout;
  return (
    <svg class="diagram" viewBox={`0 0 ${width} ${height}`} aria-hidden="true">
      <path class="network" d={buildNetworkPath(layout)} />
      {cables.map((cable) => (
        <CableLine key={cable.machine} cable={cable} network={layout.network} />
      ))}
      <RequestPath layout={layout} />
      {links.map((link) => (
        <LinkLine key={link.key} link={link} />
      ))}
      {cards.map((card) => (
        <MachineCard key={card.name} card={card} />
      ))}
      <ClientRow
        lab={lab}
        box={layout.client}
        hasFrame={lab.machines.every(({ node }) => node !== null)}
      />
      <g>
        {chips.map((chip) => (
          <ChipBox key={chip.key} chip={chip} />
        ))}
      </g>
    </svg>
  );
}

function buildNetworkPath({ cables, network }: DiagramLayout): string {
  const ends = cables.map(({ x }) => x);
  return `M${Math.min(...ends)} ${network}H${Math.max(...ends)}`;
}

/**
 * Highlights the route of a ping in the cluster diagram. The route leads from the sending machine
 * to each VM that holds the virtual IP address. Nothing is drawn while the pings get no reply.
 */
function RequestPath({ layout: { requestPath, network } }: { layout: DiagramLayout }) {
  if (requestPath === null) return null;
  const { from, to } = requestPath;
  return to.map((end) => (
    <path
      key={end.machine}
      class="request-path"
      d={`M${from.x} ${from.from}V${network}H${end.x}V${end.from}`}
    />
  ));
}

function CableLine({ cable, network }: { cable: Cable; network: number }) {
  const { x, from, isConnected } = cable;
  if (isConnected !== false) return <path class="network" d={`M${x} ${from}V${network}`} />;
  const middle = (from + network) / 2;
  return (
    <g class="unplugged">
      <path d={`M${x} ${from}v4M${x} ${network}v-3`} />
      <StatusIcon name="bad" x={x + 8} y={middle - 6} size={12} />
      <text x={x + 25} y={middle + 4.5}>
        {messages.cableUnplugged}
      </text>
    </g>
  );
}

function LinkLine({ link }: { link: Link }) {
  const { from, to, y, label, isUp, resync } = link;
  const middle = (from + to) / 2;
  const halfLabelWidth = (measureTextWidth(label, 12.5) + (isUp ? 0 : 17)) / 2 + 6;
  const syncedWidth = resync === null ? 0 : ((to - from) * resync.percent) / 100;
  return (
    <g class={isUp ? 'link' : 'link broken'}>
      <path d={`M${from} ${y}H${to}`} />
      {resync !== null && (
        <path
          class="resync"
          d={resync.isForward ? `M${from} ${y}h${syncedWidth}` : `M${to} ${y}h${-syncedWidth}`}
        />
      )}
      <rect x={middle - halfLabelWidth} y={y - 10} width={2 * halfLabelWidth} height={20} rx={10} />
      {!isUp && <StatusIcon name="bad" x={middle - halfLabelWidth + 4} y={y - 6} size={12} />}
      <text x={middle + (isUp ? 0 : 8)} y={y + 4.5} text-anchor="middle">
        {label}
      </text>
    </g>
  );
}

function MachineCard({ card }: { card: Card }) {
  const { x, y, width, height, name, machine, node, isDown } = card;
  const right = x + width - 14;
  const nameWidth = measureTextWidth(name, 17, 650);
  const statusWidth = measureTextWidth(machine.text, 13.5);
  return (
    <g class={isDown ? 'card down' : 'card'}>
      <rect x={x + 0.5} y={y + 0.5} width={width - 1} height={height - 1} rx={10} />
      <text class="name" x={x + 14} y={y + 26}>
        {name}
      </text>
      {node?.isDc && (
        <g class="dc">
          <title>{messages.dcTooltip}</title>
          <rect x={x + 22 + nameWidth} y={y + 11.5} width={30} height={19} rx={5} />
          <text x={x + 37 + nameWidth} y={y + 25.3} text-anchor="middle">
            {messages.dc}
          </text>
        </g>
      )}
      <StatusIcon name={machine.sign} x={right - statusWidth - 18} y={y + 14.5} />
      <text x={right} y={y + 26} text-anchor="end">
        {machine.text}
      </text>
      {node !== null && (
        <>
          <StatusIcon name={node.status.sign} x={x + 14} y={y + 38} />
          <text x={x + 32} y={y + 49.5}>
            {node.status.text}
          </text>
          <StatusIcon
            name={node.detail.sign}
            x={right - measureTextWidth(node.detail.text, 13.5) - 18}
            y={y + 38}
          />
          <text x={right} y={y + 49.5} text-anchor="end">
            {node.detail.text}
          </text>
        </>
      )}
    </g>
  );
}

function ChipBox({ chip }: { chip: Chip }) {
  const { x, y, width, height, kind, label, cell } = chip;
  const textWidth = width - 32;
  const name = truncateToWidth(label, textWidth, 13.5, 600);
  const remainingWidth = textWidth - measureTextWidth(name, 13.5, 600) - 7;
  return (
    <g class={`chip ${kind} ${cell.sign}`} style={{ transform: `translate(${x}px, ${y}px)` }}>
      <title>{`${label}: ${cell.text}`}</title>
      <rect width={width} height={height} rx={kind === 'address' ? height / 2 : 6} />
      <StatusIcon name={cell.sign} x={8} y={height / 2 - 6} size={12} />
      <text x={26} y={height / 2 + 4.8}>
        <tspan class="label">{name}</tspan>
        {remainingWidth > 24 && (
          <tspan dx={7}>{truncateToWidth(cell.text, remainingWidth, 13.5)}</tspan>
        )}
      </text>
    </g>
  );
}
