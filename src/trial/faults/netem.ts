import type { GuestScripts } from './guest-script.ts';

/**
 * Returns the shell scripts that inject and revert a network fault in a VM. The fault applies
 * tc-netem(8) options, such as "loss 30%", to outgoing traffic.
 */
export const buildNetemScripts = (options: string): GuestScripts => ({
  buildInject: () =>
    `for device in $devices; do tc qdisc replace dev "$device" root netem ${options}; done`,
  revert: 'for device in $devices; do tc qdisc del dev "$device" root 2>/dev/null || true; done',
  repeatsAtBoot: true,
});
