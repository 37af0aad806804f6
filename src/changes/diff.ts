import { isRecursive } from '../domain/changes/prepared.js';
import { type HostChangeInput, type Inspection, NOT_YET_KNOWN } from './kinds/kind.js';
import { getHostKind } from './kinds.js';

/** Any file content in the diff comes from the proposed change, never from the file on the host. */
export function buildDiff(input: HostChangeInput, inspection: Inspection): readonly string[] {
  const { change, site } = input;
  const isRedirected = 'path' in change && site.realPath !== change.path;
  return [
    ...(isRedirected ? [`the path leads to ${site.realPath}`] : []),
    ...listChangedLines(input, inspection),
    ...(isRecursive(change) ? describeSkipped(input, inspection) : []),
    ...(site.addsCode ? ['this change adds a command or code that the host will run, so it needs two approvers'] : []),
    ...(site.confirmSeconds
      ? [`the host rolls this back after ${site.confirmSeconds} s unless Medic can log in again`]
      : []),
  ];
}

const MAX_SKIPPED_SHOWN = 10;

function describeSkipped({ site, before }: HostChangeInput, { skipped }: Inspection): readonly string[] {
  const what = site.skipped
    ? 'keys, other secrets and files with hard links elsewhere'
    : 'files with hard links elsewhere';
  const shown = [...skipped.slice(0, MAX_SKIPPED_SHOWN), ...(skipped.length > MAX_SKIPPED_SHOWN ? ['and more'] : [])];
  return [
    ...(site.skipped ? [] : ['this gives the folder back to the service, so any keys in it are included']),
    ...(before === null ? [`${what} are left alone`] : []),
    ...(shown.length > 0 ? [`${what} are left alone: ${shown.join(', ')}`] : []),
  ];
}

function listChangedLines(input: HostChangeInput, inspection: Inspection): readonly string[] {
  const { change, before } = input;
  const kind = getHostKind(change);
  const states = [before ?? NOT_YET_KNOWN, kind.wanted?.(change) ?? ''];
  return kind.show?.(input, inspection) ?? [states.map((state) => state.replace(/^= /, '')).join(' → ')];
}
