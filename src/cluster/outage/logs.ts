import type { Shell } from '../../lab/state/machine.ts';
import { stripControlChars } from '../../util/sanitize.ts';
import { loadShellScript } from '../../util/shell-script.ts';
import { logRules } from './rules.ts';

/** A line of a node's journal. `at` is in seconds, and `text` starts with the program's name. */
export interface LogLine {
  readonly at: number;
  readonly node: string;
  readonly text: string;
}

/** What one node reports about recent failovers. Times count from the epoch on the host's clock. */
export interface NodeLog {
  readonly lines: readonly LogLine[];
  readonly settings: readonly { readonly key: string; readonly text: string }[];
}

/**
 * Reads the journal lines and the settings that explain an outage. Returns null if the node does
 * not answer.
 * @param since When the outage began, in seconds since the epoch.
 */
export async function readNodeLog(
  shell: Shell,
  node: string,
  since: number,
  signal?: AbortSignal,
): Promise<NodeLog | null> {
  const script =
    loadShellScript('cluster/scripts/dump-keepalived.sh') +
    loadShellScript('cluster/outage/scripts/read-logs.sh', {
      pattern: logRules.map(({ pattern }) => pattern.source.replaceAll(/\?<\w+>/g, '')).join('|'),
      // The margin covers the SSH handshake, and an action that began before the outage.
      max_age_seconds: Math.ceil(Date.now() / 1000 - since) + 30,
    });
  const { stdout } = await shell.runAsRoot(node, script, { timeoutMs: 45_000, signal });
  return parseNodeLog(stdout, Date.now() / 1000);
}

/**
 * Parses the output of scripts/read-logs.sh. Returns null if it is incomplete.
 * @param readAt The host's time when the output arrived, in seconds since the epoch.
 */
export function parseNodeLog(output: string, readAt: number): NodeLog | null {
  const clean = stripControlChars(output);
  const now = /^now ([\d.]+)$/m.exec(clean)?.[1];
  if (now === undefined) return null;
  return {
    lines: [...clean.matchAll(/^(\d+\.\d+) (\S+) (.*)$/gm)].map(([, at, node = '', text = '']) => ({
      at: Number(at) + readAt - Number(now),
      node,
      text: text.replace(/\[\d+\]:\s+/, ': '),
    })),
    settings: [...clean.matchAll(/^setting (\S+) (.*)$/gm)].map(([, key = '', text = '']) => ({
      key,
      text: text.trim(),
    })),
  };
}
