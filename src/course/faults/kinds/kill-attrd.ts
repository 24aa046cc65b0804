import { killed } from '../killed.ts';

export const killAttrd = killed('kill-attrd', 'pacemaker-attrd');
