import { killed } from '../killed.ts';

export const killExecd = killed('kill-execd', 'pacemaker-execd');
