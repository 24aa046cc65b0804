import type { LabNow } from '../../app/live/now.ts';
import { fareIn, lastSilence, type Stretch, stretchesOf } from '../../app/live/samples.ts';
import { text } from '../../app/live/text.ts';
import type { Box } from './drawing.ts';
import { fareInWords } from './in-words.ts';
import { cutToFit } from './measure.ts';
import { Sign } from './sign.tsx';

/** Units that a second takes. */
const pitch = 4;
const most = 56;

const signs = { answered: 'good', silent: 'bad', unseen: 'locked' } as const;

/** Whether a client gets an answer, and how it fared: a high stroke for each second with one, a gap with its length for those without. */
export function ClientRow({ now, box, isAlone }: { now: LabNow; box: Box; isAlone: boolean }) {
  const { client, address } = now;
  const left = box.x + 14;
  const room = box.width - 28;
  // The address may well be in use: nobody has looked, or the first question is on its way.
  if (client === null && (now.seenAt === null || address.on.length > 0)) return null;
  if (client === null)
    return (
      <text class="aside">
        {text.nobodyAsks.map((line, index) => (
          <tspan key={line} x={left} y={box.y + 50 + index * 19}>
            {cutToFit(line, room, 13.5)}
          </tspan>
        ))}
      </text>
    );
  const fare = fareIn(client.marks);
  const height = Math.min(box.height - 100, most);
  const shown = Math.floor(room / pitch);
  const stretches = stretchesOf(client.marks, shown);
  const silence = lastSilence(client.marks, shown);
  return (
    <g class={fare === 'silent' ? 'client silent' : 'client'}>
      {isAlone && (
        <rect
          class="frame"
          x={box.x + 0.5}
          y={box.y + 0.5}
          width={box.width - 1}
          height={box.height - 1}
          rx={10}
        />
      )}
      {isAlone && (
        <text class="name" x={left} y={box.y + 26}>
          {text.client}
        </text>
      )}
      <text class="aside" x={left} y={box.y + 49.5}>
        {text.asks(client.from, address.ip)}
      </text>
      <Sign name={signs[fare]} x={left} y={box.y + 58} size={15} />
      <text class="answer" x={left + 22} y={box.y + 71}>
        {fareInWords(client.marks)}
        {fare === 'answered' && silence > 0 && (
          <tspan class="aside" dx={8}>
            {text.wasSilent(silence)}
          </tspan>
        )}
      </text>
      <g transform={`translate(${left} ${box.y + box.height - 14 - height})`}>
        {stretches.map((stretch) => (
          <Marks key={stretch.at} stretch={stretch} height={height} />
        ))}
      </g>
    </g>
  );
}

function Marks({ stretch, height }: { stretch: Stretch; height: number }) {
  const { mark, at, seconds } = stretch;
  const x = at * pitch;
  const width = seconds * pitch;
  if (mark === 'unseen') return null;
  if (mark === 'answered')
    return (
      <path
        class="answered"
        d={`M${x + 1.5} ${height / 2}h${width}`}
        stroke-width={height}
        stroke-dasharray="2.5 1.5"
      />
    );
  return (
    <g class="lost">
      <rect x={x + 0.5} width={width - 1} height={height} rx={2} />
      {/* One at the left end may have been longer. */}
      {seconds > 7 && at > 0 && (
        <text x={x + width / 2} y={height / 2 + 4.5} text-anchor="middle">
          {text.gap(seconds)}
        </text>
      )}
    </g>
  );
}
