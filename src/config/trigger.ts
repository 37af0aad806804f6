import * as z from 'zod';
import { SOURCES } from '../domain/dispatch/event.js';

const StringList = z.union([
  z
    .string()
    .min(1)
    .transform((word) => [word]),
  z.array(z.string().min(1)).min(1),
]);

/** An agent's `triggers`, which select the events routed to it. */
export const Triggers = z
  .array(
    z
      .strictObject({
        from: z.enum(SOURCES),
        kind: StringList.optional(),
        when: z.record(z.string(), StringList).optional(),
      })
      .describe('a trigger'),
  )
  .optional();
