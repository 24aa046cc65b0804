import { killed } from '../killed.ts';

export const killFenced = killed('kill-fenced', 'pacemaker-fenced');
