import type { Context } from 'hono';
import type { ContentfulStatusCode } from 'hono/utils/http-status';
import type * as z from 'zod/mini';
import { usageError } from '../../util/errors.ts';
import { buildErrorView } from '../../web/views.ts';
import type { Session } from './sessions.ts';

/** Answers with an error in the form that the pages display. */
export const sendError = (
  c: Context,
  status: ContentfulStatusCode,
  message: string,
  next?: string,
) => c.json({ error: buildErrorView(usageError(message, next)) }, status);

/**
 * Parses the JSON body of a request.
 * @throws HalabError (exit 2) with `message` if the body does not match the schema, or if the
 * request's sign-in has ended meanwhile.
 */
export async function readBody<Schema extends z.ZodMiniType>(
  c: Context,
  schema: Schema,
  message = 'The request is invalid.',
): Promise<z.infer<Schema>> {
  const parsed = schema.safeParse(await c.req.json().catch(() => null));
  // A client can hold back its body until its link has been replaced.
  if ((c.get('session') as Session | undefined)?.isValid() === false)
    throw usageError('Your sign-in has ended.');
  if (!parsed.success) throw usageError(message);
  return parsed.data;
}
