import type { ChangeSite, RestoredFile } from '../../domain/changes/prepared.js';
import { COMPOSE_FUNCTIONS } from '../../host/container/compose.js';
import { readScripts, type ScriptPart } from './frame.js';

/** Builds the part that resolves a Compose project with `pieces` in place of `file`. */
export const buildPreviewPart = (file: string, pieces: RestoredFile['pieces']): ScriptPart => ({
  variables: {
    file,
    pieces: pieces.map((piece) => (typeof piece === 'string' ? `+${piece}` : `${piece.start} ${piece.count}`)),
  },
  functions: `${COMPOSE_FUNCTIONS}\n${readScripts('containers/compose-preview.sh')}`,
});

export function buildRecreatePart(file: string, { recreation, unit }: ChangeSite): ScriptPart {
  const { variables, functions } = buildPreviewPart(file, recreation?.pieces ?? []);
  return {
    variables: { ...variables, operation: 'restart', judged: unit?.status ?? '', resolved: recreation?.resolved ?? '' },
    functions: `${functions}\n${readScripts('containers/recreate.sh')}`,
  };
}
