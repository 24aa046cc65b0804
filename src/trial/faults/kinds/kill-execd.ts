import { defineKillFault } from '../kill-daemon.ts';

export const killExecd = defineKillFault('kill-execd', 'pacemaker-execd');
