import { defineKillFault } from '../kill-daemon.ts';

export const killAttrd = defineKillFault('kill-attrd', 'pacemaker-attrd');
