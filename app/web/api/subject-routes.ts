import * as z from 'zod';
import { getFreezeId, getMaintenanceState } from '../../../src/domain/dispatch/dispatcher.js';
import { getWindowSigningId, MAX_WINDOW_MS } from '../../../src/domain/dispatch/maintenance.js';
import { MedicError } from '../../../src/domain/errors.js';
import { getSubjectControls } from '../../client/subject-controls.js';
import { getShortExpiry } from '../../client/ticket-messages.js';
import type { WebContext, WebDeps } from '../deps.js';
import { defineRoute, getSubjectParam, type Route } from './route.js';
import { Reply } from './schemas.js';
import { buildChallenge, Challenge, getAuthorship, SIGNATURE_FIELDS, Signer } from './signing.js';
import { Text } from './ticket-routes.js';

const PATH = '/subjects/:subject';
const respond = { method: 'post', scope: 'respond', output: Reply } as const;

const WindowId = z
  .string()
  .regex(/^m\d{1,9}$/)
  .describe('The maintenance window, such as `m3`.');
const FrozenAt = z.string().max(40).describe('The start time (`at`) of the freeze to lift, as returned by the API.');

const getControls = (c: WebContext, deps: WebDeps) => getSubjectControls(deps.client, getSubjectParam(c, deps));

export const SUBJECT_ROUTES: readonly Route[] = [
  defineRoute(
    {
      ...respond,
      id: 'freeze',
      path: `${PATH}/freeze`,
      summary: 'Block all actions on a cluster',
      input: z.strictObject({ reason: Text }),
    },
    async ({ c, deps, input, caller }) => {
      await getControls(c, deps).freeze({ by: caller.name, ...input });
      return { message: 'Frozen. Medic will run no actions on this cluster.' };
    },
  ),
  defineRoute(
    {
      ...respond,
      id: 'prepareUnfreeze',
      path: `${PATH}/unfreeze/challenge`,
      summary: 'Get the passkey challenge for lifting a freeze',
      input: z.strictObject({ by: Signer, frozenAt: FrozenAt }),
      output: Challenge,
    },
    async ({ c, deps, input: { by, frozenAt } }) => {
      const { frozen } = await getControls(c, deps).read();
      if (frozen?.at !== frozenAt)
        throw new MedicError('MEDIC_DECIDE_STALE', 'this freeze is no longer in effect', 'Reload the page.');
      const answer = { by, expiresAt: getShortExpiry(deps.now()) };
      return buildChallenge(deps, { purpose: 'unfreeze', run: getFreezeId(getSubjectParam(c, deps), frozen), answer });
    },
  ),
  defineRoute(
    {
      ...respond,
      id: 'unfreeze',
      path: `${PATH}/unfreeze`,
      summary: 'Allow actions again. The request must be signed if medic.yaml lists users under `people`',
      input: z.strictObject(SIGNATURE_FIELDS),
    },
    async ({ c, deps, input, caller }) => {
      await getControls(c, deps).unfreeze(getAuthorship(input, caller));
      return { message: 'Unfrozen. Repairs are allowed again.' };
    },
  ),
  defineRoute(
    {
      ...respond,
      id: 'beginMaintenance',
      path: `${PATH}/maintenance`,
      summary: 'Start a maintenance window',
      input: z.strictObject({
        target: z.string().trim().max(200).optional().describe('A node. If omitted or empty, the whole cluster.'),
        minutes: z
          .number()
          .int()
          .min(1)
          .max(MAX_WINDOW_MS / 60_000),
        reason: Text,
      }),
    },
    async ({ c, deps, input: { target, minutes, reason }, caller }) => {
      const request = { target: target || null, forMs: minutes * 60_000, by: caller.name, reason };
      const { id } = await getControls(c, deps).beginMaintenance(request);
      return { message: `Maintenance window ${id} has started.` };
    },
  ),
  defineRoute(
    {
      ...respond,
      id: 'prepareMaintenanceEnd',
      path: `${PATH}/maintenance/end/challenge`,
      summary: 'Get the passkey challenge for ending a maintenance window',
      input: z.strictObject({ id: WindowId, by: Signer }),
      output: Challenge,
    },
    async ({ c, deps, input }) => {
      const window = getMaintenanceState(await getControls(c, deps).read()).open.find(({ id }) => id === input.id);
      if (!window) throw new MedicError('MEDIC_MAINTENANCE_UNKNOWN', `the window ${input.id} is not open`);
      return buildChallenge(deps, {
        purpose: 'end of maintenance',
        run: getWindowSigningId(getSubjectParam(c, deps), window),
        answer: { ...input, expiresAt: getShortExpiry(deps.now()) },
      });
    },
  ),
  defineRoute(
    {
      ...respond,
      id: 'endMaintenance',
      path: `${PATH}/maintenance/end`,
      summary: 'End a maintenance window. The request must be signed if medic.yaml lists users under `people`',
      input: z.strictObject({ id: WindowId, ...SIGNATURE_FIELDS }),
    },
    async ({ c, deps, input, caller }) => {
      await getControls(c, deps).endMaintenance({ id: input.id, ...getAuthorship(input, caller) });
      return { message: `Maintenance window ${input.id} has ended.` };
    },
  ),
];
