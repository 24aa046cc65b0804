/** Replaces cli-highlight in the bundle, which takes long to load. Returns the code unchanged. */
export const highlight = (code: string): string => code;
