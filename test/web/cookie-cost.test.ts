import { timingSafeEqual } from 'node:crypto';
import { Hono } from 'hono';
import { expect, it, vi } from 'vitest';
import { hasCookie } from '../../src/web/auth.ts';

vi.mock('node:crypto', async (importOriginal) => {
  const original = await importOriginal<typeof import('node:crypto')>();
  return { ...original, timingSafeEqual: vi.fn(original.timingSafeEqual) };
});

it('compares only the cookies with the right name and length', async () => {
  const app = new Hono().get('/', (c) => c.json(hasCookie(c, 'a', 'right')));
  const cookie = `${';a=;b=right'.repeat(1000)}; a=wröng; a=right`;
  expect(await (await app.request('/', { headers: { cookie } })).json()).toBe(true);
  expect(timingSafeEqual).toHaveBeenCalledTimes(2);
});
