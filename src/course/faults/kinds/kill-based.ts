import { killed } from '../killed.ts';

export const killBased = killed('kill-based', 'pacemaker-based');
