// An ordinary user on a host that has only Node.js, QEMU, Vagrant and ssh. The host forbids user
// namespaces, and its PID 1 does not reap zombies.

import {
  assertRunning,
  cloneDir,
  createShell,
  destroyLab,
  MINUTE_SECONDS,
  runLesson,
  runRequiredStep,
  runSelfTest,
  runStep,
  type Sandbox,
} from './steps.ts';

const home = '/home/student';

export async function runOnMinimalHost(sandbox: Sandbox) {
  const { run } = createShell(sandbox);
  await runRequiredStep('create a user, and remove apt and dpkg', async () => {
    await run('update-ca-certificates && useradd --create-home student');
    await run(`cp -r ${cloneDir} ${home} && if [ -e ~/.npmrc ]; then cp ~/.npmrc ${home}; fi`);
    await run(`chown -R student: ${home} && rm -r /usr/bin/{apt,dpkg}* /usr/lib/apt`);
    await run('mount --rbind / /mnt');
  });
  // The kernel denies user namespaces to a process in a chroot (unshare(2), EPERM).
  const student = createShell(sandbox, {
    wrapper: [
      ...['chroot', '--userspec=student:student', '/mnt'],
      ...[
        'env',
        `--chdir=${home}/halab`,
        `HOME=${home}`,
        'USER=student',
        'PATH=/usr/local/bin:/usr/bin',
      ],
    ],
  });
  await runRequiredStep('the user has no user namespaces, apt, mmdebstrap or sudo', async () => {
    await student.run('unshare --user true', { code: 1, matches: /not permitted/ });
    await student.run('command -v apt apt-get mmdebstrap sudo', { code: 1 });
  });
  await runRequiredStep(
    'npm start builds the box in the builder VM and starts the course',
    student.halabStep('--yes', {
      timeoutSeconds: 180 * MINUTE_SECONDS,
      matches: /box\s+in\s+a\s+VM,\s+because/,
    }),
  );
  await runStep('three VMs are running', () => assertRunning(student));
  await runLesson(student, 'node-setup');
  await runStep('down', student.halabStep('down', { timeoutSeconds: 5 * MINUTE_SECONDS }));
  await runSelfTest(student);
  await destroyLab(sandbox, student);
}
