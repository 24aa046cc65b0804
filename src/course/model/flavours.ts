/** The supported cluster configuration tools. Every task has a solution for each of them. */
export const flavours = ['pcs', 'crmsh'] as const;

export type Flavour = (typeof flavours)[number];

export const isFlavour = (name: string | undefined): name is Flavour =>
  flavours.some((flavour) => flavour === name);

/**
 * Returns whether a lesson task has the same solution for both cluster tools, pcs and crmsh. For
 * example, the result is true if the solution uses neither tool.
 */
export const hasCommonSolution = ({
  solution,
}: {
  readonly solution: Readonly<Record<Flavour, unknown>>;
}): boolean => JSON.stringify(solution.pcs) === JSON.stringify(solution.crmsh);
