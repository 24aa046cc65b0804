/** Replaces node-emoji in the bundle. Lessons use no emoji shortcodes, so no name matches. */
export const get = (): undefined => undefined;
