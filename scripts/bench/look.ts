import { readFileSync } from 'node:fs';
import { $ } from 'zx';
import { inTurn, main, median } from './measure.ts';

const turns = 9;
/** Seconds that `halab check --now` may take beyond its look at the machines. */
const allowed = 0.4;

/** The least that says how a cluster is: its status, and the configuration as Pacemaker has written it. */
const floorScript = 'crm_mon --output-as=xml && cat /var/lib/pacemaker/cib/cib.xml';

/**
 * `halab check --now` against that floor, read on both nodes at once over the same kept connections; what the check takes beyond
 * its look at the machines; and the dearest look, which asks for the ring too, with and without what the nodes have kept. The lab must be up, with a cluster, and the next task one that fails.
 */
export async function look({ lab, say }) {
  const { eventFile } = await import('../../src/lab/event-log.ts');
  const { sshCommand } = await import('../../src/lab/ssh.ts');
  const { observe } = await import('../../src/cluster/observe.ts');
  const { unitsOf } = await import('../../src/course/units.ts');
  const { watchLab } = await import('../../src/app/session/open.ts');
  const { lab: found, shell, course } = await watchLab(lab);
  const nodes = found.machines.filter(({ role }) => role === 'node');
  // ssh would wait for what it is to write to the machine.
  const run = $({ stdio: ['ignore', 'pipe', 'pipe'], quiet: true });
  const floor = () =>
    Promise.all(
      nodes.map(({ name }) => run`${sshCommand(found, name, [floorScript], ['-l', 'root'])}`),
    );
  const check = async () => {
    const { exitCode } = await run`${process.execPath} ${main} --lab ${lab} check --now`.nothrow();
    if (exitCode === 0)
      throw new Error(
        'the next task is solved, so each check looks twice: halab reset, then again',
      );
    if (exitCode > 1) throw new Error(`halab check ended with ${exitCode}: is the lab up?`);
  };
  const wholeLook = () => observe(shell, nodes, { units: unitsOf(course) });
  const forget = () =>
    Promise.all(nodes.map(({ name }) => shell.runAsRoot(name, 'rm -f /run/halab-status')));
  await check(); // Opens the connections: a warm lab has them.
  const works = [floor, forget, wholeLook, wholeLook, forget, check];
  const [least, , anew, again, , own] = await inTurn(turns, works, async (work) => {
    const began = Date.now();
    await work();
    return { began, ended: Date.now() };
  });
  const events = readFileSync(eventFile(lab), 'utf8').trim().split('\n').map(JSON.parse);
  const looks = own.map(({ began, ended }) => {
    const seen = events
      .filter(({ type }) => type === 'observed')
      .map(({ at, seconds }) => ({ from: Date.parse(at) - seconds * 1000, to: Date.parse(at) }))
      .filter(({ to }) => to >= began && to <= ended);
    if (seen.length === 0) throw new Error('halab check has not looked at the machines');
    return seen.at(-1).to - seen[0].from;
  });
  const took = ({ began, ended }) => ended - began;
  const beyond = median(own.map((turn, at) => took(turn) - looks[at])) / 1000;
  const whole = median(own.map(took));
  const base = median(least.map(took));
  say(`the floor: ${(base / 1000).toFixed(2)} s (medians of ${turns})`);
  for (const [when, looked] of [
    ['after a change', anew],
    ['without one', again],
  ]) {
    const middle = median(looked.map(took));
    const figures = `${(middle / 1000).toFixed(2)} s, ${(middle / base).toFixed(1)} times that`;
    say(`a whole look at both nodes, ${when}: ${figures}`);
  }
  say(`halab check --now, after a change: ${(whole / 1000).toFixed(2)} s`);
  say(`of that its look at the machines: ${(median(looks) / 1000).toFixed(2)} s`);
  say(
    `beyond that: ${beyond.toFixed(2)} s, ${beyond <= allowed ? 'within' : 'above'} the ${allowed} s that are allowed`,
  );
  return whole / base;
}
