import { expect, it } from 'vitest';
import { lastSilence, stretchesOf } from '../../../src/app/live/samples.ts';
import { labInWords } from '../../../src/web/page/in-words.ts';
import { noticesIn } from '../../../src/web/page/notices.ts';
import { scenes } from '../scenes.ts';

it('says in words what the picture shows, and what is going on', async () => {
  const pictures = Object.entries(scenes).flatMap(([name, all]) =>
    name === 'two hundred'
      ? []
      : all.map((now, at) => {
          const notices = noticesIn(now, Date.parse(now.at)).map(
            ({ sign, text, since }) =>
              `[${sign}] ${text}${since === null ? '' : ' (with a clock)'}`,
          );
          return [`== ${name} ${at + 1}`, ...notices, ...labInWords(now), ''].join('\n');
        }),
  );
  await expect(pictures.join('\n')).toMatchFileSnapshot('golden/words.txt');
});

it('puts the newest samples of a client on the right, as stretches', () => {
  const marks = ['answered', 'lost', 'lost', 'answered', 'answered'] as const;
  expect(stretchesOf(marks, 6)).toEqual([
    { mark: 'answered', at: 1, seconds: 1 },
    { mark: 'lost', at: 2, seconds: 2 },
    { mark: 'answered', at: 4, seconds: 2 },
  ]);
  expect(stretchesOf(marks, 3)).toEqual([
    { mark: 'lost', at: 0, seconds: 1 },
    { mark: 'answered', at: 1, seconds: 2 },
  ]);
});

it('speaks of the silence that is in sight, and of all of it', () => {
  const marks = [...'_____|___|_|'].map((sign) => (sign === '|' ? 'answered' : 'lost'));
  expect([12, 4, 3].map((room) => lastSilence(marks, room))).toEqual([3, 3, 0]);
});
