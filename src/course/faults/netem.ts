import type { GuestScripts } from './guest-script.ts';

/**
 * Returns the shell scripts that inject and revert a network fault in a VM. The fault applies
 * tc-netem(8) options, such as "loss 30%", to outgoing cluster traffic.
 */
export const buildNetemScripts = (options: string): GuestScripts => ({
  buildInject: () => `tc qdisc replace dev "$device" root netem ${options}`,
  revert: 'tc qdisc del dev "$device" root 2>/dev/null || true',
});
