import { defineKillFault } from '../kill-daemon.ts';

export const killFenced = defineKillFault('kill-fenced', 'pacemaker-fenced');
