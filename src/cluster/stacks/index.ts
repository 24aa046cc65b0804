import { heartbeat } from './heartbeat/index.ts';
import { pacemaker } from './pacemaker/index.ts';
import type { Stack, StackNode } from './stack.ts';

/** All are asked in every course: the classic ends with a move to Pacemaker, and one stack beside the other is a wrong turn. */
export const stacks: readonly Stack[] = [pacemaker, heartbeat];

/** The units that are "the cluster", of whichever stack. */
export const clusterUnits = stacks.flatMap(({ units }) => units);

/** The nodes that a machine takes for members of its cluster. */
export const membersFor = (node: StackNode): string[] =>
  stacks.flatMap((stack) => stack.members(node));
