import { defineKillFault } from '../kill-daemon.ts';

export const killControld = defineKillFault('kill-controld', 'pacemaker-controld');
