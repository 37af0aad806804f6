import { z } from 'zod';
import type { FactKind } from '../../domain/drift/comparison.js';
import { isWithin } from '../../policy/classifiers/paths.js';
import { joinWords } from '../../util/quote.js';
import { readScripts } from '../scripts/frame.js';
import { mode, owner, padMode, path } from './fields.js';
import { type ChangeOf, type Differences, type HostKind, undoBy } from './kind.js';

const setOwner: HostKind<ChangeOf<'set-owner'>> = {
  schema: z.strictObject({ kind: z.literal('set-owner'), path, owner, recursive: z.boolean() }),
  needs: 'host',
  usage: 'is allowed in a data directory too.',
  isSlow: true,
  restoresHealthy: (change, found) =>
    found.has('owner', change.path, change.owner) ||
    (change.recursive && listBelow('owner', change.path, found).some(({ healthy }) => healthy === change.owner)),
  script: (change) => ({
    variables: { owner: change.owner, depth: change.recursive ? [] : ['-maxdepth', '0'] },
    functions: readScripts('paths/walk.sh', 'paths/set-owner.sh'),
  }),
  wanted: (change) => change.owner,
  rollback: () => undoBy('restore the recorded owner of each file and directory'),
  byHand: (change) => [joinWords('chown', ...(change.recursive ? ['-R'] : []), change.owner, change.path)],
};

const setMode: HostKind<ChangeOf<'set-mode'>> = {
  schema: z.strictObject({ kind: z.literal('set-mode'), path, mode }),
  needs: 'host',
  usage: 'changes one file or folder.',
  restoresHealthy: (change, { own }) =>
    own.some(({ kind, healthy }) => kind === 'mode' && Number(healthy) === Number(change.mode)),
  script: (change) => ({
    variables: { mode: padMode(change.mode) },
    functions: readScripts('paths/set-mode.sh'),
  }),
  wanted: (change) => padMode(change.mode),
  byHand: (change) => [joinWords('chmod', change.mode, change.path)],
};

const grantOwnerAccess: HostKind<ChangeOf<'grant-owner-access'>> = {
  schema: z.strictObject({ kind: z.literal('grant-owner-access'), path }),
  needs: 'host',
  usage: 'undoes a recursive chmod.',
  restoresHealthy: (change, found) => listBelow('mode', change.path, found).length > 0,
  script: () => ({
    variables: { depth: [] },
    functions: readScripts('paths/walk.sh', 'paths/grant-owner-access.sh'),
  }),
  wanted: () => 'restricted entries: 0',
  byHand: (change) => [joinWords('chmod', '-R', 'u+rwX', change.path)],
};

const setAttribute: HostKind<ChangeOf<'set-attribute'>> = {
  schema: z.strictObject({ kind: z.literal('set-attribute'), path, attribute: z.enum(['i', 'a']), on: z.boolean() }),
  needs: 'host',
  usage: 'sets or clears the immutable or append-only attribute.',
  restoresHealthy: (_, { own }) => own.length > 0,
  script: ({ attribute, on }) => ({
    variables: { attribute, sign: on ? '+' : '-', opposite: on ? '-' : '+' },
    functions: readScripts('paths/set-attribute.sh'),
  }),
  wanted: ({ on }) => (on ? 'set' : 'clear'),
  byHand: (change) => [joinWords('chattr', `${change.on ? '+' : '-'}${change.attribute}`, change.path)],
};

export const PERMISSION_KINDS = {
  'set-owner': setOwner,
  'set-mode': setMode,
  'grant-owner-access': grantOwnerAccess,
  'set-attribute': setAttribute,
};

/**
 * Lists the differences under `folder` that a recursive change could revert. This applies only within a data directory,
 * where all files should have the same owner.
 */
const listBelow = (kind: FactKind, folder: string, { all, dataDirs }: Differences) =>
  dataDirs.some((directory) => isWithin(folder, directory))
    ? all.filter((one) => one.kind === kind && isWithin(one.name, folder))
    : [];
