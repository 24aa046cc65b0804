import type { LabNow } from '../../app/live/now.ts';
import { text } from '../../app/live/text.ts';
import { ClientRow } from './client-row.tsx';
import { type Cable, type Card, type Chip, type Drawing, drawLab, type Link } from './drawing.ts';
import { cutToFit, widthOf } from './measure.ts';
import { Sign } from './sign.tsx';

/** The lab drawn, so many units wide. What it shows is said in words beside it. */
export function Picture({ now, width }: { now: LabNow; width: number }) {
  const drawing = drawLab(now, width);
  const { height, cards, links, cables, chips } = drawing;
  return (
    <svg class="picture" viewBox={`0 0 ${width} ${height}`} aria-hidden="true">
      <path class="network" d={networkPath(drawing)} />
      {cables.map((cable) => (
        <CableLine key={cable.machine} cable={cable} network={drawing.network} />
      ))}
      <Way drawing={drawing} />
      {links.map((link) => (
        <LinkLine key={link.key} link={link} />
      ))}
      {cards.map((card) => (
        <MachineCard key={card.name} card={card} />
      ))}
      <ClientRow
        now={now}
        box={drawing.client}
        isAlone={now.machines.every(({ node }) => node !== null)}
      />
      <g>
        {chips.map((chip) => (
          <ChipBox key={chip.key} chip={chip} />
        ))}
      </g>
    </svg>
  );
}

function networkPath({ cables, network }: Drawing): string {
  const ends = cables.map(({ x }) => x);
  return `M${Math.min(...ends)} ${network}H${Math.max(...ends)}`;
}

/** The way of a client's questions and their answers. */
function Way({ drawing: { way, network } }: { drawing: Drawing }) {
  if (way === null) return null;
  const { from, to } = way;
  return to.map((end) => (
    <path
      key={end.machine}
      class="way"
      d={`M${from.x} ${from.from}V${network}H${end.x}V${end.from}`}
    />
  ));
}

function CableLine({ cable, network }: { cable: Cable; network: number }) {
  const { x, from, isIn } = cable;
  if (isIn !== false) return <path class="network" d={`M${x} ${from}V${network}`} />;
  const middle = (from + network) / 2;
  return (
    <g class="pulled">
      <path d={`M${x} ${from}v4M${x} ${network}v-3`} />
      <Sign name="bad" x={x + 8} y={middle - 6} size={12} />
      <text x={x + 25} y={middle + 4.5}>
        {text.cablePulled}
      </text>
    </g>
  );
}

function LinkLine({ link }: { link: Link }) {
  const { from, to, y, label, isWhole, copying } = link;
  const middle = (from + to) / 2;
  const half = (widthOf(label, 12.5) + (isWhole ? 0 : 17)) / 2 + 6;
  const way = to - from;
  const copied = copying === null ? 0 : (way * copying.done) / 100;
  return (
    <g class={isWhole ? 'link' : 'link broken'}>
      <path d={`M${from} ${y}H${to}`} />
      {copying !== null && (
        <path
          class="copied"
          d={copying.isForward ? `M${from} ${y}h${copied}` : `M${to} ${y}h${-copied}`}
        />
      )}
      <rect x={middle - half} y={y - 10} width={2 * half} height={20} rx={10} />
      {!isWhole && <Sign name="bad" x={middle - half + 4} y={y - 6} size={12} />}
      <text x={middle + (isWhole ? 0 : 8)} y={y + 4.5} text-anchor="middle">
        {label}
      </text>
    </g>
  );
}

function MachineCard({ card }: { card: Card }) {
  const { x, y, width, height, name, machine, node, isDark } = card;
  const right = x + width - 14;
  const nameWidth = widthOf(name, 17, 650);
  const end = widthOf(machine.text, 13.5);
  return (
    <g class={isDark ? 'card dark' : 'card'}>
      <rect x={x + 0.5} y={y + 0.5} width={width - 1} height={height - 1} rx={10} />
      <text class="name" x={x + 14} y={y + 26}>
        {name}
      </text>
      {node?.isDc && (
        <g class="dc">
          <title>{text.dcMeans}</title>
          <rect x={x + 22 + nameWidth} y={y + 11.5} width={30} height={19} rx={5} />
          <text x={x + 37 + nameWidth} y={y + 25.3} text-anchor="middle">
            {text.dc}
          </text>
        </g>
      )}
      <Sign name={machine.sign} x={right - end - 18} y={y + 14.5} />
      <text x={right} y={y + 26} text-anchor="end">
        {machine.text}
      </text>
      {node !== null && (
        <>
          <Sign name={node.standing.sign} x={x + 14} y={y + 38} />
          <text x={x + 32} y={y + 49.5}>
            {node.standing.text}
          </text>
          <Sign name={node.has.sign} x={right - widthOf(node.has.text, 13.5) - 18} y={y + 38} />
          <text x={right} y={y + 49.5} text-anchor="end">
            {node.has.text}
          </text>
        </>
      )}
    </g>
  );
}

function ChipBox({ chip }: { chip: Chip }) {
  const { x, y, width, height, kind, label, cell } = chip;
  const room = width - 32;
  const name = cutToFit(label, room, 13.5, 600);
  const left = room - widthOf(name, 13.5, 600) - 7;
  return (
    <g class={`chip ${kind} ${cell.sign}`} style={{ transform: `translate(${x}px, ${y}px)` }}>
      <title>{`${label}: ${cell.text}`}</title>
      <rect width={width} height={height} rx={kind === 'address' ? height / 2 : 6} />
      <Sign name={cell.sign} x={8} y={height / 2 - 6} size={12} />
      <text x={26} y={height / 2 + 4.8}>
        <tspan class="label">{name}</tspan>
        {left > 24 && <tspan dx={7}>{cutToFit(cell.text, left, 13.5)}</tspan>}
      </text>
    </g>
  );
}
