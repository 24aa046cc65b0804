import { type Context, Hono, type MiddlewareHandler } from 'hono';
import ipaddr from 'ipaddr.js';
import * as z from 'zod/mini';
import { usageError } from '../../util/errors.ts';
import { isEqualConstantTime } from '../../web/auth.ts';
import { limitBodySize } from '../../web/middleware.ts';
import { type RateLimit, TokenBucket } from '../../web/rate-limit.ts';
import { createTextSchema } from '../commands.ts';
import type { SignInOptions, SignInResponse } from '../protocol.ts';
import type { Classroom, TakenSeat } from './classroom.ts';
import { normalizeCode } from './codes.ts';
import { readBody, sendError } from './http.ts';
import { startSession } from './sessions.ts';

export const MAX_NAME_CHARS = 60;

/** Wrong codes per client address. A whole class may share one address, so right ones are free. */
export const WRONG_CODE_LIMIT: RateLimit = { burst: 30, perSecond: 0.5 };
/** Beyond this many addresses, the hub forgets the one that it saw first. */
export const MAX_TRACKED_ADDRESSES = 10_000;

const codeSchema = z.pipe(z.string().check(z.maxLength(64)), z.transform(normalizeCode));

const nameSchema = createTextSchema(1, MAX_NAME_CHARS);

const requestSchema = z.union([
  z.object({ joinCode: codeSchema, name: nameSchema }),
  z.object({ joinToken: z.string(), name: nameSchema }),
  z.object({ projectorToken: z.string() }),
  z.object({ returnCode: codeSchema }),
  z.object({ instructorToken: z.string() }),
]);

const isSameCode = (normalized: string, code: string): boolean =>
  isEqualConstantTime(normalized, normalizeCode(code));

/** Browsers send the length. Reading a body of thousands of one-byte chunks takes about 100 ms. */
const requireContentLength: MiddlewareHandler = async (c, next) =>
  c.req.header('transfer-encoding') === undefined
    ? next()
    : c.text('The request needs a Content-Length header.', 411, { Connection: 'close' });

export interface SignInDeps {
  readonly classroom: Classroom;
  readonly hasOidc: boolean;
  getClientAddress(c: Context): string;
  onWrongCode(): void;
  audit(c: Context, entry: object): void;
}

/**
 * Records a learner's sign-in, sets their cookie, and returns the path of their desk.
 * @throws HalabError (exit 2) if the learner signs in so often that the audit log would fill up.
 */
export function signInLearner(
  c: Context,
  { classroom, audit }: Pick<SignInDeps, 'classroom' | 'audit'>,
  { record, quota }: TakenSeat,
  method: 'class-code' | 'personal-code' | 'oidc',
): string {
  const { name, subject, sessionKey } = record.learner;
  if (!quota.changes.take())
    throw usageError('There were too many sign-ins.', 'Try again in a minute.');
  audit(c, { kind: 'learner-sign-in', method, seat: record.number, learner: name, subject });
  return startSession(c, classroom.state.url, 'desk', sessionKey);
}

/** Creates the routes that exchange a code or the token of a link for a cookie. */
export function createSignInRoutes(deps: SignInDeps): Hono {
  const { classroom, hasOidc } = deps;
  const { state, catalog } = classroom;
  const getWrongCodeBucket = createBucketsByAddress();
  const sendPath = (c: Context, path: string) => c.json<SignInResponse>({ path });
  const join = (c: Context, name: string) =>
    sendPath(c, signInLearner(c, deps, classroom.join(name, null), 'class-code'));
  const refuseLink = (c: Context) =>
    sendError(
      c,
      401,
      'This link is wrong, or has been replaced.',
      'Get the current link, and open it.',
    );
  return new Hono()
    .use(requireContentLength, limitBodySize)
    .post('/options', async (c) => {
      const { joinToken } = await readBody(c, z.object({ joinToken: z.nullable(z.string()) }));
      return c.json<SignInOptions>({
        courseTitle: catalog.courseTitle,
        hasOidc,
        acceptsCodes: state.acceptsCodes,
        isLinkValid: joinToken !== null && isEqualConstantTime(joinToken, state.joinToken),
      });
    })
    .post('/', async (c) => {
      const request = await readBody(
        c,
        requestSchema,
        `Enter the code, and a name of up to ${MAX_NAME_CHARS} characters.`,
      );
      // The token of a link cannot be guessed, so the limit on wrong codes does not apply to it.
      if ('instructorToken' in request) {
        if (!isEqualConstantTime(request.instructorToken, state.instructorToken))
          return refuseLink(c);
        deps.audit(c, { kind: 'sign-in' });
        return sendPath(c, startSession(c, state.url, 'board', state.boardKey));
      }
      if ('projectorToken' in request)
        return isEqualConstantTime(request.projectorToken, state.projectorToken)
          ? sendPath(c, startSession(c, state.url, 'projector', state.projectorToken))
          : refuseLink(c);
      if (!state.acceptsCodes)
        return sendError(
          c,
          403,
          'This classroom accepts no codes.',
          "Sign in with your organisation's account.",
        );
      if ('joinToken' in request)
        return isEqualConstantTime(request.joinToken, state.joinToken)
          ? join(c, request.name)
          : refuseLink(c);
      // The same holds for a personal code, which has 60 random bits.
      const returning =
        'returnCode' in request ? findSeatByCode(classroom, request.returnCode) : undefined;
      if (returning !== undefined)
        return sendPath(c, signInLearner(c, deps, returning, 'personal-code'));
      const wrongCodes = getWrongCodeBucket(deps.getClientAddress(c));
      if (!wrongCodes.take())
        return sendError(
          c,
          429,
          'There were too many wrong codes.',
          'Use the join link or its QR code, or try again in a minute.',
        );
      if ('joinCode' in request && isSameCode(request.joinCode, state.joinCode)) {
        wrongCodes.refund();
        return join(c, request.name);
      }
      deps.onWrongCode();
      return sendError(c, 401, 'The code is wrong.', 'Check it, or ask the instructor.');
    });
}

/** A seat that belongs to an account opens only for that account. */
const findSeatByCode = (classroom: Classroom, code: string): TakenSeat | undefined =>
  classroom
    .listTakenSeats()
    .find(
      ({ record: { learner } }) => learner.subject === null && isSameCode(code, learner.returnCode),
    );

/** Returns the key of an address. One IPv6 host can choose among all addresses of its /64. */
function getAddressKey(address: string): string {
  if (!ipaddr.isValid(address)) return address;
  return ipaddr.process(address).toByteArray().slice(0, 8).join();
}

/** Creates a function that returns the limit on wrong codes for a client's address. */
export function createBucketsByAddress(): (address: string) => TokenBucket {
  const buckets = new Map<string, TokenBucket>();
  return (address) => {
    const key = getAddressKey(address);
    const bucket = buckets.get(key) ?? new TokenBucket(WRONG_CODE_LIMIT);
    buckets.set(key, bucket);
    const [oldestKey = ''] = buckets.keys();
    if (buckets.size > MAX_TRACKED_ADDRESSES) buckets.delete(oldestKey);
    return bucket;
  };
}
