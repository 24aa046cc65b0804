/** Replaces terminal-image in the bundle. halab leaves the option `images` off, so this is never used. */
export default {};
