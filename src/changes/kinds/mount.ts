import { z } from 'zod';
import { reject } from '../../policy/changes/refusal.js';
import { joinWords } from '../../util/quote.js';
import { readScripts } from '../scripts/frame.js';
import { path } from './fields.js';
import { type ChangeOf, type HostKind, NOT_YET_KNOWN, undoBy } from './kind.js';

const REMOUNT_OPTION = /^(rw|ro|(no)?exec|(size|nr_inodes)=\d+[kmg%]?)$/i;
const ROLLBACKS = { mount: 'unmount it', unmount: 'mount it again', remount: 'restore the mount options' };

export const mount: HostKind<ChangeOf<'mount'>> = {
  schema: z.strictObject({
    kind: z.literal('mount'),
    path,
    operation: z.enum(['mount', 'unmount', 'remount']),
    options: z
      .string()
      .regex(/^\w[\w=,.%-]{0,127}$/, 'must be mount options, such as `rw`')
      .optional(),
  }),
  needs: 'host',
  usage: 'uses /etc/fstab, so read that if a data directory is empty. It lasts until a reboot.',
  replacesPath: true,
  isSlow: true,
  restoresHealthy: (_, { own }) => own.length > 0,
  guard({ operation, options }) {
    if (operation !== 'remount') return options ? reject('only `remount` takes options') : null;
    return options?.split(',').every((option) => REMOUNT_OPTION.test(option))
      ? null
      : reject('`remount` needs options from this list: rw, ro, exec, noexec, size=N, nr_inodes=N');
  },
  script: ({ operation, options = '' }) => ({
    variables: { options },
    functions: readScripts('mounts/mount-point.sh', `mounts/${operation}.sh`),
  }),
  show: ({ before }) => [`now: ${before ?? NOT_YET_KNOWN}`],
  rollback: ({ change }) => undoBy(ROLLBACKS[change.operation]),
  byHand: (change) =>
    change.operation === 'remount'
      ? [joinWords('mount', '-o', `remount,${change.options}`, change.path)]
      : [joinWords(change.operation === 'mount' ? 'mount' : 'umount', change.path)],
};
