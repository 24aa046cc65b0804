import { defineKillFault } from '../kill-daemon.ts';

export const killBased = defineKillFault('kill-based', 'pacemaker-based');
