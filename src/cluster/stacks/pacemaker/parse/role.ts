const names: Readonly<Record<string, string>> = {
  master: 'Promoted',
  promoted: 'Promoted',
  slave: 'Unpromoted',
  unpromoted: 'Unpromoted',
  started: 'Started',
  stopped: 'Stopped',
};

/**
 * Converts a Pacemaker resource role to its modern name, ignoring case. The old names "Master" and
 * "Slave" (before Pacemaker 2.1.0) become "Promoted" and "Unpromoted" (pcmk_parse_role in
 * lib/common/roles.c). An unknown role is returned unchanged.
 */
export const normalizeRole = (text: string): string => names[text.toLowerCase()] ?? text;
