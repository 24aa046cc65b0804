import { randomBytes, randomInt } from 'node:crypto';

/** Crockford's base 32, which has no letters that look like digits. */
const ALPHABET = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';

/** Creates a code that a person can type, such as "7K2M-9QXD". Each group holds 20 random bits. */
export const createCode = (groups: number): string =>
  Array.from({ length: groups }, () =>
    Array.from({ length: 4 }, () => ALPHABET[randomInt(ALPHABET.length)]).join(''),
  ).join('-');

/** Removes the differences that a person may introduce when typing a code. */
export const normalizeCode = (code: string): string =>
  code.toUpperCase().replaceAll(/[\s-]/g, '').replaceAll('O', '0').replaceAll(/[IL]/g, '1');

export const createToken = (): string => randomBytes(32).toString('base64url');
