// A pupil in a room without a network: halab is installed, and the box comes on a stick.

import {
  assertRunning,
  buildBox,
  firstLessons,
  install,
  keyboard,
  minute,
  needed,
  newUser,
  ownNetwork,
  step,
  takeDown,
  unpack,
} from './steps.ts';

export async function offline(inside) {
  const teacher = keyboard(inside);
  await unpack(teacher);
  await install(teacher);
  await buildBox(inside, teacher);
  await needed('box export, onto a stick', async () => {
    await teacher.run('mkdir /media/stick');
    await teacher.halab('box export /media/stick');
  });
  const pupil = await newUser(inside, teacher, { network: await ownNetwork(teacher) });
  await needed('box import', pupil.quietly('box import /media/stick/halab-debian13.box'));
  await needed('up', pupil.quietly('up', { limit: 10 * minute }));
  await step('three machines run', () => assertRunning(pupil));
  await firstLessons(pupil);
  await takeDown(inside, pupil);
}
