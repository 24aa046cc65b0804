export const DEFAULT_MIRROR = 'http://deb.debian.org/debian';

/** Returns the URL of the Debian mirror that the user has chosen, without a final slash. */
export const getDebianMirror = (): string =>
  (process.env.HALAB_DEBIAN_MIRROR || DEFAULT_MIRROR).replace(/\/+$/, '');
