import { type ChangeSite, isDeep, type PathChange } from '../../domain/changes/prepared.js';
import { CONFIGURATION_PATH } from '../../policy/changes/executed-text.js';
import { readScripts, type ScriptPart } from './frame.js';

/** Builds the part of the script that is common to all changes to a path. */
export const buildPathPart = (change: PathChange, site: ChangeSite, followsLink: boolean): ScriptPart => ({
  variables: {
    path: change.path,
    to: ('to' in change && change.to) || '',
    follow: followsLink ? 'yes' : '',
    judged_path: site.realPath ?? '',
    judged_to: site.realTo ?? '',
    data: site.dataDirs,
  },
  functions: readScripts('paths/path.sh'),
});

/**
 * Builds the part of the script that identifies a file by more than its path. The script stops if the file is not the
 * one that the approver saw, or if it has gained a path that policy did not check.
 */
export const buildIdentityPart = (change: PathChange, site: ChangeSite): ScriptPart => ({
  variables: {
    kind: change.kind,
    deep: isDeep(change) ? 'yes' : '',
    aliases: site.aliases ?? [],
    to_aliases: site.toAliases ?? [],
    judged_file: site.identity ?? '',
    may_grow: site.addsCode ? '' : 'yes',
    skipped_names: site.skipped?.names ?? '',
    skipped_paths: site.skipped?.paths ?? [],
  },
  functions: readScripts('paths/aliases.sh', 'paths/identity.sh'),
});

/**
 * Builds the part of the inspection script that reports what policy needs to know about a path.
 *
 * @param origin - Where the file is now, if earlier steps of the plan will move it to the change's path.
 */
export const buildDescribePart = (origin: string): ScriptPart => ({
  variables: { origin, configuration: CONFIGURATION_PATH.source },
  functions: readScripts('paths/describe.sh'),
});
