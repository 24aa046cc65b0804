import { createImageContext } from '../../app/images/context.ts';
import { openPollerSession, Poller } from '../../app/live/poller.ts';
import { runDemo, type ShowDuring } from '../../app/scenarios/demo.ts';
import { ExitCode } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { getSeconds } from '../../util/period.ts';
import { type GlobalOptions, print, printText } from '../context.ts';
import { createInterruptSignal } from '../interrupt.ts';
import { canUseFullScreen, FullScreen } from '../terminal/full-screen.ts';
import { renderLabView } from '../terminal/lab-view.ts';
import { createProgressRenderer, type SharedScreen } from '../terminal/progress.ts';
import { renderExplanation } from '../terminal/render/outage.ts';
import { getStdoutStyle } from '../terminal/render/text.ts';
import { renderVerdicts } from '../terminal/render/verdicts.ts';
import { chooseLabName } from './scenario.ts';

/** Shows a failover in a temporary lab. Returns 0 only if the other node has served the page. */
export async function runDemoCommand(global: GlobalOptions): Promise<ExitCode> {
  const labName = chooseLabName(global, 'demo');
  const signal = createInterruptSignal();
  printText(
    'halab builds a two-node Pacemaker cluster that serves a web page, cuts the power to the active node, and measures the outage. It then deletes the VMs.\n',
  );
  const { emit, screen, finish } = createProgressRenderer({ stream: process.stderr });
  const context = { ...createImageContext({ emit }), signal };
  const { status, verdicts, overload, nodes, outage } = await runDemo(
    { ...context, labName, installMissing: global.yes, rebuild: false },
    screen !== null && canUseFullScreen() ? createLiveView(labName, screen) : (work) => work(),
  ).finally(finish);
  if (status !== 'passed' || outage === null) {
    print(`\nThe demo could not prove a failover.\n${renderVerdicts(verdicts)}`);
    if (overload !== null) printText(overload);
    return status === 'failed' ? ExitCode.failed : ExitCode.error;
  }
  printText(
    `\n${nodes[0]} lost its power, and ${nodes[1]} took over the address and the web server. The page was unavailable for ${getSeconds(outage).toFixed(1)} s.`,
  );
  if (outage.explanation) print(`\n${renderExplanation(outage.explanation, getStdoutStyle())}`);
  printText(`\nThe demo's VMs are deleted. To build such a cluster, run: ${halabCommand(null)}`);
  return ExitCode.success;
}

/** Shows the view of `halab watch`, below the running step. */
const createLiveView =
  (labName: string, screen: SharedScreen): ShowDuring =>
  async (work) => {
    // At the normal pace, the polling budget can delay the takeover's poll beyond the demo's end.
    const poller = new Poller(await openPollerSession(labName), 250);
    const paint = (): void => {
      const style = { ...getStdoutStyle(), width: terminal.columns - 1 };
      // The warning about an active fault offers a command to revert it.
      const lines = renderLabView({ ...poller.getView(), faults: [] }, style, terminal.rows - 2);
      terminal.draw([screen.formatSummary(style.width), '', ...lines]);
    };
    const terminal = new FullScreen({ onKey: () => {}, onResize: paint, onEnd: () => {} });
    const done = new AbortController();
    const watching = poller.watch(done.signal);
    // Prevent an unhandled rejection until the promise is awaited below.
    watching.catch(() => {});
    screen.pause();
    terminal.open();
    const timer = setInterval(paint, 500);
    return work().finally(() => {
      clearInterval(timer);
      terminal.close();
      screen.resume();
      done.abort();
      return watching;
    });
  };
