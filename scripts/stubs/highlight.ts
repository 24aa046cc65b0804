// Replaces emphasize in the bundle. halab renders code blocks itself, so no language is needed.
export const all = {};
export const createEmphasize = (): object => ({});
