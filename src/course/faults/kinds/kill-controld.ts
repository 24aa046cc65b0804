import { killed } from '../killed.ts';

export const killControld = killed('kill-controld', 'pacemaker-controld');
